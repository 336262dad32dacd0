/** Probes: unsigned requests by which a provider checks that the URL responds. Nothing is read, written or echoed. */
import type { InboundRequest } from '../core/event.ts';
import type { HandshakeResponse } from '../core/outcome.ts';
import type { Handshake } from '../providers/engine/handshake.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';
import { parseUnverifiedForm } from '../providers/engine/unverified-body.ts';

/** Known probe forms are under 100 bytes. Longer bodies are not parsed before verification. */
const MAX_PROBE_BYTES = 1024;

/** @see https://github.com/cloudevents/spec/blob/main/cloudevents/http-webhook.md#4-abuse-protection */
const CLOUDEVENTS_CONSENT = { allow: 'POST', 'webhook-allowed-origin': '*', 'webhook-allowed-rate': '*' };

const EMPTY: HandshakeResponse = { kind: 'handshake', status: 200, contentType: 'text/plain; charset=utf-8', body: '' };

/** @returns `undefined` if the request is not a probe of this provider. */
export function respondToProbe({ handshake = [] }: AnyPreset, request: InboundRequest): HandshakeResponse | undefined {
  if (request.method !== 'HEAD' && !handshake.some((one) => isProbe(one, request))) return undefined;
  return request.method === 'OPTIONS' ? { ...EMPTY, headers: CLOUDEVENTS_CONSENT } : EMPTY;
}

function isProbe(handshake: Handshake, { method, body }: InboundRequest): boolean {
  if (handshake.kind !== 'probe' || handshake.method !== method) return false;
  if (handshake.method !== 'POST') return true;
  if (body.length > MAX_PROBE_BYTES) return false;
  const { fields } = handshake;
  const names = parseUnverifiedForm(Buffer.from(body).toString(), fields.length)?.map(([name]) => name) ?? [];
  return names.includes(fields[0]) && names.every((name) => fields.includes(name));
}
