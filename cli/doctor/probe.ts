/**
 * Probes: deliveries that go the whole way through the API, and change nothing.
 *
 * - A source that does not exist must be 404: the API answers, and has no route that leads anywhere.
 * - A wrong signature, or a wrong token where nothing is signed, must be 401: the receiver verifies, and has the source.
 * - A true signature on an event of a type that no handler takes must be `ignored`: secret, signature and identity fit
 *   together. Such an event is acknowledged and leaves no row behind. `malformed` is as good: what is said only after
 *   the signature was found true. A source that keeps what has no handler would keep the probe too, and gets none.
 *
 * The receiver counts all of them: as rejected, and as received and ignored. A probe of a real type is another matter: it runs the
 * handler, so it is made only of a source that was named for it.
 */

import type { Source } from '../../lambda/authoring/define-sources.ts';
import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import type { Post } from '../../lambda/core/http.ts';
import type { Chance, Clock } from '../../lambda/core/ports.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { setAt } from '../../lambda/providers/engine/body-path.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import type { Answer } from '../send/answer.ts';
import { type PreparedDelivery, prepareDelivery } from '../send/prepare-delivery.ts';
import { samplesOf } from '../send/samples-of.ts';
import { send } from '../send/send.ts';
import { requireSignable, type SignableSource } from '../send/signable-source.ts';
import { type Finding, fail, ok, warn } from './check.ts';

export interface ProbeDeps {
  readonly post: Post;
  readonly clock: Clock;
  readonly chance: Pick<Chance, 'token'>;
  /** What comes before a source's name in its URL, and the slash between them. */
  readonly webhooksUrl: string;
}

/** No source of this name is likely, and no provider has an event of this type. */
const NO_SOURCE = 'oncehook-doctor-probe';
const NO_TYPE = 'oncehook.doctor';

export async function probeUnknownSource({ post, webhooksUrl }: ProbeDeps): Promise<readonly Finding[]> {
  const headers = { 'content-type': 'application/json' };
  const answered = await post({ url: `${webhooksUrl}/${NO_SOURCE}`, headers, body: Buffer.from('{}') });
  if (answered.kind === 'unreachable') throw new UserError(answered.reason);
  const check = 'probe of an unknown source';
  return [answered.status === 404 ? ok(check, '404') : fail(check, `answered ${answered.status}; 404 is wanted`)];
}

/** With a wrong and with a true signature. @throws UserError when no answer comes. */
export async function probeSource(deps: ProbeDeps, source: Source, secret: string): Promise<readonly Finding[]> {
  const check = `probe of ${source.name}`;
  let signable: SignableSource;
  try {
    signable = requireSignable(source);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return [warn(check, `not made: ${error.message}`)];
  }
  const delivery = await unhandled(deps, signable);
  if (delivery === undefined) return [warn(check, 'not made: no event of it is known that no handler takes')];

  const wrong = signable.signer.provesBody
    ? await sendOnce(deps, signable, secret, delivery, true)
    : await sendOnce(deps, signable, deps.chance.token(), delivery, false);
  const refused = judge(`${check} with a wrong signature`, wrong, [[401, 'unauthenticated']]);
  if (source.unhandled === 'park') {
    return [refused, warn(`${check}, signed`, 'not made: the source keeps what has no handler, and would keep it')];
  }
  const signed = await sendOnce(deps, signable, secret, delivery, false);
  return [
    refused,
    judge(`${check}, signed`, signed, [
      [source.provider.successStatus, 'ignored'],
      [400, 'malformed'],
    ]),
  ];
}

/** One event twice, through its handler: applied or queued, and then a duplicate or queued. */
export async function probeHandler(
  deps: ProbeDeps,
  source: Source,
  secret: string,
  type: string,
): Promise<readonly Finding[]> {
  const signable = requireSignable(source);
  const wish = { type, id: undefined, file: undefined, now: deps.clock.now(), uuid: deps.chance.token() };
  const delivery = await prepareDelivery({ ...wish, source: signable });
  const status = source.provider.successStatus;
  const check = `probe of ${source.name} ${type}`;
  const first = judge(check, await sendOnce(deps, signable, secret, delivery, false), [
    [status, 'processed'],
    [status, 'queued'],
  ]);
  if (first.verdict !== 'ok') return [first];
  const copy = judge(`${check}, copy`, await sendOnce(deps, signable, secret, delivery, false), [
    [status, 'duplicate'],
    [status, 'queued'],
  ]);
  return [first, copy];
}

/** `undefined` when a handler would take it, or none can be made. */
async function unhandled({ chance, clock }: ProbeDeps, source: SignableSource): Promise<PreparedDelivery | undefined> {
  const { provider } = source;
  const uuid = chance.token();
  const id = (await samplesOf(provider)).newId(uuid, NO_TYPE);
  // Code may ask for more of a body than the least: the sample has that.
  const isCode = provider.scheme.kind === 'code';
  const file = isCode ? undefined : buildProbeBody(provider, id, NO_TYPE);
  if (!isCode && file === undefined) return undefined;
  const delivery = await prepareDelivery({ source, type: NO_TYPE, id, file, now: clock.now(), uuid });
  return delivery.types.some((type) => source.rules.has(type)) ? undefined : delivery;
}

async function sendOnce(
  { post, clock, webhooksUrl }: ProbeDeps,
  source: SignableSource,
  secret: string,
  delivery: PreparedDelivery,
  tamper: boolean,
): Promise<Answer> {
  const answers: Answer[] = [];
  const url = `${webhooksUrl}/${source.name}`;
  const { unreachable } = await send(
    { url, source, secret, delivery, times: 1, concurrency: 1, retry: 0, tamper },
    { post, clock, onAnswer: (answer) => answers.push(answer) },
  );
  const [answer] = answers;
  if (answer === undefined) throw new UserError(unreachable ?? 'no answer came');
  return answer;
}

type Wanted = readonly [status: number, outcome: string];

function judge(check: string, { status, outcome }: Answer, wanted: readonly Wanted[]): Finding {
  if (wanted.some(([code, word]) => status === code && outcome === word)) return ok(check, `${status} ${outcome}`);
  const got = outcome === undefined ? `${status}, and not from Oncehook` : `${status} ${outcome}`;
  return fail(check, `answered ${got}; ${wanted.map((each) => each.join(' ')).join(' or ')} is wanted`);
}

/**
 * The body of a delivery with one event, the least that is one of the provider. `undefined` for a provider whose
 * events stand in a body in a way that is not imitated here.
 */
export function buildProbeBody(provider: AnyPreset, id: string, type: string): Uint8Array | undefined {
  const { batch, explode, only } = provider;
  if (explode !== undefined || batch?.includes('*') === true) return undefined;

  const event: Record<string, unknown> = {};
  for (const location of provider.id.slice(0, 1).flat()) if ('json' in location) setAt(event, location.json, id);
  for (const location of provider.type.at(-1) ?? []) if ('json' in location) setAt(event, location.json, type);
  if (only !== undefined) setAt(event, only.json, only.is);
  return Buffer.from(stringifyJson(batch === undefined ? event : inBatch(batch, event)));
}

function inBatch(path: readonly string[], event: unknown): unknown {
  if (path.length === 0) return [event];
  const whole: Record<string, unknown> = {};
  setAt(whole, path, [event]);
  return whole;
}
