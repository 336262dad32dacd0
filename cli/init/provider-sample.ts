import { defineSources } from '../../lambda/authoring/define-sources.ts';
import type { Source } from '../../lambda/authoring/source.ts';
import { signsUrl } from '../../lambda/authoring/source-conflicts.ts';
import type { InboundEvent } from '../../lambda/core/event.ts';
import { epochMs, toIso } from '../../lambda/core/time.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import { idHeaders, typeHeaders } from '../send/event-headers.ts';
import { predictEvents } from '../send/predict-events.ts';
import { writeForm } from '../send/prepare-delivery.ts';
import { samplesOf } from '../send/samples-of.ts';

/** A delivery for a project's tests, and the event that its source reads from it. */
export interface Sample {
  readonly source: Source;
  readonly type: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The parsed JSON, or the fields of a form. */
  readonly body: object;
  readonly isForm: boolean;
  readonly event: InboundEvent;
}

/** Fixed, so that the same command always writes the same project. */
const UUID = '5a3f1c00-0000-4000-8000-000000000001';
const NOW = epochMs(Date.UTC(2026, 0, 15));

export const signsWithPrivateKey = ({ scheme }: AnyPreset): boolean =>
  scheme.kind === 'code' ? scheme.privateKey === true : scheme.kind === 'public-key';

/** Builds the preset's first sample that is not a control message. Without one, the event has the type `fallback`. */
export async function buildSample(provider: AnyPreset, fallback = 'example'): Promise<Sample> {
  const { name, controlTypes = [] } = provider;
  // A preset that `send` cannot sign has no samples. Those of `hmac()` put an ID and a type wherever a preset reads them.
  const samples = await samplesOf(signsWithPrivateKey(provider) ? { ...provider, name: 'hmac' } : provider);
  const type = Object.keys(samples.types).find((each) => !controlTypes.includes(each)) ?? fallback;
  const id = signsWithPrivateKey(provider) ? UUID : samples.newId(UUID, type);
  const built = (samples.types[type] ?? samples.generic)?.({ id, type, now: NOW, iso: toIso(NOW) }, provider) ?? {};
  // No provider sends the field `sample`, which only tells two runs of `send` apart.
  const body = JSON.parse(JSON.stringify(built, (field, value) => (field === 'sample' ? undefined : value)));
  const headers = { ...idHeaders(provider, id), ...typeHeaders(provider, type, body) };
  const isForm = samples.form === true;

  const url = signsUrl(provider) ? { publicUrl: 'https://example.com' } : {};
  const source = defineSources({ [name]: { provider, ...url, on: { '*': async () => {} } } }).get(name);
  const request = { headers, body: Buffer.from(isForm ? writeForm(body) : JSON.stringify(body)) };
  const event = source && predictEvents(source, request, NOW).events[0];
  if (source === undefined || event === undefined) throw new Error(`The sample of ${name} holds no event.`);
  return { source, type, headers, body, isForm, event };
}
