/**
 * Probes are requests to the webhook API that run no handler:
 *
 * - An unknown source must get 404.
 * - A wrong signature or token must get 401.
 * - A signed event of an unhandled type must be `ignored`. `malformed` also passes, since it follows signature verification.
 *
 * A probe of a handled type is sent only when the operator asks for it.
 */

import type { Source } from '../../lambda/authoring/define-sources.ts';
import { whyUnverifiable } from '../../lambda/authoring/preset-problems.ts';
import { signsUrl } from '../../lambda/authoring/source-conflicts.ts';
import { DOCTOR_HEADER } from '../../lambda/contract.ts';
import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import type { Post } from '../../lambda/core/http.ts';
import type { Chance, Clock } from '../../lambda/core/ports.ts';
import { milliseconds } from '../../lambda/core/time.ts';
import { isRecord, valueAt } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isWanted } from '../../lambda/identity/rule-for.ts';
import { setAt } from '../../lambda/providers/engine/body-path.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import { PROBE_TYPE } from '../base/probe-type.ts';
import { suggest } from '../base/suggest.ts';
import { predictEvents } from '../send/predict-events.ts';
import { type PreparedDelivery, prepareDelivery } from '../send/prepare-delivery.ts';
import { type DeliveryResponse, isBroken, parseResponse } from '../send/response.ts';
import { samplesOf } from '../send/samples-of.ts';
import { send } from '../send/send.ts';
import { requireSignable, type SignableSource } from '../send/signable-source.ts';
import type { Context } from '../toolkit/context.ts';
import { applicationSources } from '../toolkit/deployed-sources.ts';
import { type Finding, fail, ok, skip, warn } from './check.ts';

export interface ProbeDeps extends Pick<Context, 'loadSources'> {
  readonly post: Post;
  readonly clock: Clock;
  readonly chance: Pick<Chance, 'token'>;
  /** The base of the webhook URLs, without a trailing slash. */
  readonly webhooksUrl: string;
}

/** A source name that is unlikely to be in use. */
const NO_SOURCE = 'oncehook-doctor-probe';

/** The `publicUrl` of a project from `init --provider`, until its owner enters one. No provider signs it. */
const UNSET_URL = 'https://not-set.invalid';

export async function probeUnknownSource({ post, webhooksUrl }: ProbeDeps): Promise<readonly Finding[]> {
  const headers = { 'content-type': 'application/json', [DOCTOR_HEADER]: '1' };
  const response = await post({ url: `${webhooksUrl}/${NO_SOURCE}`, headers, body: Buffer.from('{}') });
  if (response.kind === 'unreachable') throw new UserError(response.reason);
  const check = 'probe of an unknown source';
  const advice = adviceFor(parseResponse(1, response, milliseconds(0)));
  return [response.status === 404 ? ok(check, '404') : fail(check, `got ${response.status}, expected 404${advice}`)];
}

/** Sends an invalid and a valid signature. @throws UserError when there is no response. */
export async function probeSource(deps: ProbeDeps, source: Source, secret: string): Promise<readonly Finding[]> {
  const check = `probe of ${source.name}`;
  let signable: SignableSource;
  try {
    signable = requireSignable(source);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return [(whyUnverifiable(source.provider) === undefined ? skip : fail)(check, error.message)];
  }
  const delivery = await unhandled(deps, signable);
  if (delivery === undefined) return [skip(check, 'no probe can be built for this provider')];

  const wrong = signable.signer.provesBody
    ? await sendOnce(deps, signable, secret, delivery, true)
    : await sendOnce(deps, signable, deps.chance.token(), delivery, false);
  const refused = judge(`${check} with a wrong signature`, wrong, [[401, 'unauthenticated']]);
  const { events } = predictEvents(source, delivery, deps.clock.now());
  if (source.unhandled === 'park' || source.rules.has('*') || events.some((event) => isWanted(source, event))) {
    return [
      refused,
      skip(
        `${check}, signed`,
        'the source would handle or park the probe. Send a test event from the provider instead.',
      ),
    ];
  }
  const { response, signedAs } = await sendSigned(deps, signable, secret, delivery);
  const signed = judge(`${check}, signed`, response, [
    [source.provider.successStatus, 'ignored'],
    [400, 'malformed'],
  ]);
  if (signed.verdict !== 'ok' || signedAs.publicUrl !== UNSET_URL) return [refused, signed];
  const advice = "Enter this stage's URL in lambda/public-urls.ts, and deploy again.";
  return [refused, warn(signed.check, `publicUrl is not set, so the provider's deliveries get 401. ${advice}`)];
}

/**
 * Sends one event twice to a real handler. The first delivery must be processed or queued, and the second a duplicate
 * or queued.
 */
export async function probeHandler(
  deps: ProbeDeps,
  source: Source,
  secret: string,
  type: string,
): Promise<readonly Finding[]> {
  const signable = requireSignable(source);
  const options = { type, id: undefined, file: undefined, now: deps.clock.now(), uuid: deps.chance.token() };
  const delivery = await prepareDelivery({ ...options, source: signable });
  const status = source.provider.successStatus;
  const check = `probe of ${source.name} ${type}`;
  const { response, signedAs } = await sendSigned(deps, signable, secret, delivery);
  const first = judge(check, response, [
    [status, 'processed'],
    [status, 'queued'],
  ]);
  if (first.verdict !== 'ok') return [first];
  const duplicate = judge(`${check}, copy`, await sendOnce(deps, signedAs, secret, delivery, false), [
    [status, 'duplicate'],
    [status, 'queued'],
  ]);
  return [first, duplicate];
}

/**
 * Builds a delivery with an event type that no provider sends (`PROBE_TYPE`), or returns `undefined` if that is not
 * possible for this provider.
 */
async function unhandled({ chance, clock }: ProbeDeps, source: SignableSource): Promise<PreparedDelivery | undefined> {
  const { provider } = source;
  const uuid = chance.token();
  const id = (await samplesOf(provider)).newId(uuid, PROBE_TYPE);
  // A scheme implemented in code may need more fields than a minimal body has, so use the provider's sample.
  const isCode = provider.scheme.kind === 'code';
  const file = isCode ? undefined : buildProbeBody(provider, id, PROBE_TYPE);
  if (!isCode && file === undefined) return undefined;
  return prepareDelivery({ source, type: PROBE_TYPE, id, file, now: clock.now(), uuid });
}

/**
 * Sends a signed delivery. If `publicUrl` comes from a CDK token, the deployed snapshot holds only the code's fallback,
 * so after a 401 this signs the local application's URL. No other failure is repeated, because a handler may have run.
 */
async function sendSigned(
  deps: ProbeDeps,
  source: SignableSource,
  secret: string,
  delivery: PreparedDelivery,
): Promise<{ readonly response: DeliveryResponse; readonly signedAs: SignableSource }> {
  const first = { response: await sendOnce(deps, source, secret, delivery, false), signedAs: source };
  if (first.response.status !== 401 || !signsUrl(source.provider)) return first;
  const publicUrl = (await applicationSources(deps))?.get(source.name)?.publicUrl;
  if (publicUrl === undefined || publicUrl === source.publicUrl) return first;
  const signedAs = { ...source, publicUrl };
  return { response: await sendOnce(deps, signedAs, secret, delivery, false), signedAs };
}

async function sendOnce(
  { post, clock, webhooksUrl }: ProbeDeps,
  source: SignableSource,
  secret: string,
  delivery: PreparedDelivery,
  tamper: boolean,
): Promise<DeliveryResponse> {
  const responses: DeliveryResponse[] = [];
  const url = `${webhooksUrl}/${source.name}`;
  const marked: Post = (request) => post({ ...request, headers: { ...request.headers, [DOCTOR_HEADER]: '1' } });
  const { unreachable } = await send(
    { url, source, secret, delivery, times: 1, concurrency: 1, retry: 0, tamper },
    { post: marked, clock, onResponse: (response) => responses.push(response) },
  );
  const [response] = responses;
  if (response === undefined) throw new UserError(unreachable ?? 'No response.');
  return response;
}

type ExpectedResponse = readonly [status: number, outcome: string];

const adviceFor = (response: DeliveryResponse): string =>
  isBroken(response) ? `. To find the cause, run: ${suggest('doctor --deep')}` : '';

function judge(check: string, response: DeliveryResponse, expected: readonly ExpectedResponse[]): Finding {
  const { status, outcome } = response;
  if (expected.some(([code, word]) => status === code && outcome === word)) return ok(check, `${status} ${outcome}`);
  const got = outcome === undefined ? `${status} (not from Oncehook)` : `${status} ${outcome}`;
  return fail(
    check,
    `got ${got}, expected ${expected.map((each) => each.join(' ')).join(' or ')}${adviceFor(response)}`,
  );
}

/**
 * Builds the smallest body that the provider's preset can verify and read as one event. Returns `undefined` for a provider whose
 * events are nested in a way that this does not support.
 */
export function buildProbeBody(provider: AnyPreset, id: string, type: string): Uint8Array | undefined {
  const { scheme, batch, explode, only } = provider;
  if (batch !== undefined && (explode !== undefined || batch.includes('*'))) return undefined;

  const event: Record<string, unknown> = {};
  for (const location of provider.id.slice(0, 1).flat())
    if ('json' in location && !('where' in location)) setAt(event, location.json, id);
  for (const location of provider.type.at(-1) ?? []) if ('json' in location) setAt(event, location.json, type);
  // GitHub sends the first part of a type in a header, and the second in the body.
  const [first, second] = provider.type[0] ?? [];
  if (first !== undefined && 'header' in first && second !== undefined && 'json' in second)
    setAt(event, second.json, type.slice(type.indexOf('.') + 1));
  if (only !== undefined) setAt(event, only.json, only.is);
  const body = batch === undefined ? event : inBatch(batch, event);
  for (const part of 'signed' in scheme ? scheme.signed : []) {
    const path = typeof part === 'object' && 'json' in part ? part.json : [];
    if (isRecord(body) && valueAt(body, path) === undefined) setAt(body, path, id);
  }
  return Buffer.from(stringifyJson(body));
}

function inBatch(path: readonly string[], event: unknown): unknown {
  if (path.length === 0) return [event];
  const whole: Record<string, unknown> = {};
  setAt(whole, path, [event]);
  return whole;
}
