/**
 * Certificates and keys of providers, remembered, and asked for only so often.
 *
 * Before a signature is verified, what says which document is needed is anybody's claim: a flood of
 * forged deliveries names a new document in each. What keeps genuine ones from being refused meanwhile:
 *
 * - What verified something is kept where other instances find it, so that a new one has not to ask. It counts for as long as
 *   if this instance had read it itself.
 * - A document that was had once is asked for again on a budget of its own. While that is used up, or the provider is down, the
 *   remembered one goes on to count although it is no longer fresh.
 * - Of the budget for documents that nobody here ever had, a sender can spend a part and not all.
 *
 * An answer that there is no such document is remembered too. What a flood from many addresses can do is to delay a document
 * that is new: those deliveries are answered 503 and come again.
 */
import type { DocumentAnswer, DocumentRequest } from '../../core/document.ts';
import type { Clock } from '../../core/ports.ts';
import { between, type DurationMs, type EpochMs, hours, seconds } from '../../core/time.ts';
import { createBudget } from '../budget.ts';
import { createAllowance } from './allowance.ts';
import type { Exchange } from './https-request.ts';
import type { KeptDocuments } from './kept-documents.ts';

/** A key that the provider took back stays valid this long at most. */
const FRESH_FOR = hours(1);

/** While the provider does not answer, or the budget is used up, what it said last still counts, for this long. */
const USABLE_FOR = hours(24);

/** How long "there is no such document" is believed. */
const ABSENT_FOR = seconds(300);

/** How often an instance looks for what others keep. */
const LOOK_EVERY = seconds(60);

/** Documents that are remembered. Genuine ones are a handful, and each use makes one young again. */
const MAX_REMEMBERED = 32;

interface Remembered {
  readonly at: EpochMs;
  readonly answer: DocumentAnswer;
  /** Other instances can find it. */
  readonly isKept?: boolean;
}

export type ProviderDocuments = ReturnType<typeof createProviderDocuments>;

/** Asks providers; how often is bounded, whoever makes us ask. */
export function createProviderDocuments(exchange: Exchange, kept: KeptDocuments, clock: Clock) {
  /** In the order of last use. */
  const found = new Map<string, Remembered>();
  const absent = new Map<string, Remembered>();
  const running = new Map<string, Promise<DocumentAnswer>>();
  const allowance = createAllowance(clock);
  const looks = createBudget(1, LOOK_EVERY, clock);
  let looking: Promise<void> = Promise.resolve();

  async function lookForKept(): Promise<void> {
    for (const { name, text, readAt } of await kept.load()) {
      const isNewer = readAt > (found.get(name)?.at ?? 0);
      if (isNewer) remember(found, name, { at: readAt, answer: { kind: 'found', text }, isKept: true });
    }
  }

  async function ask(request: DocumentRequest, sender: string): Promise<DocumentAnswer> {
    if (looks.spend()) looking = lookForKept();
    await looking;
    const known = found.get(request.name);
    if (known !== undefined && isWithin(known, FRESH_FOR, clock.now())) return known.answer;

    const mayAsk = known === undefined ? allowance.unknown(request, sender) : allowance.known(request);
    const answer = mayAsk ? await exchange(request) : USED_UP;
    const now = clock.now();
    if (answer.kind === 'found') remember(found, request.name, { at: now, answer });
    if (answer.kind === 'absent') {
      found.delete(request.name);
      remember(absent, request.name, { at: now, answer });
    }
    const stillCounts = known !== undefined && isWithin(known, USABLE_FOR, now);
    return answer.kind === 'unavailable' && stillCounts ? known.answer : answer;
  }

  return {
    /**
     * A document that changes rarely, from a cache where it is fresh.
     *
     * @param sender The address of who makes us ask.
     */
    async read(request: DocumentRequest, sender: string): Promise<DocumentAnswer> {
      const { name } = request;
      const now = clock.now();
      const known = found.get(name);
      if (known !== undefined) remember(found, name, known);
      if (known !== undefined && isWithin(known, FRESH_FOR, now)) return known.answer;
      const missing = absent.get(name);
      if (missing !== undefined && isWithin(missing, ABSENT_FOR, now)) return missing.answer;

      const asking = running.get(name) ?? ask(request, sender).finally(() => running.delete(name));
      running.set(name, asking);
      return asking;
    },
    /** What was read verified a delivery: other instances shall have it too. */
    async keep({ name }: DocumentRequest): Promise<void> {
      const proven = found.get(name);
      if (proven?.answer.kind !== 'found' || proven.isKept === true) return;
      remember(found, name, { ...proven, isKept: true });
      const others = (await kept.load()).filter(
        (other) => other.name !== name && between(other.readAt, clock.now()) < USABLE_FOR,
      );
      await kept.save([...others, { name, text: proven.answer.text, readAt: proven.at }]);
    },
    /** Asks once and remembers nothing: a call that does something. */
    call: async (request: DocumentRequest) => (allowance.known(request) ? await exchange(request) : USED_UP),
  };
}

const USED_UP: DocumentAnswer = { kind: 'unavailable', reason: 'providers are asked no more often' };

const isWithin = ({ at }: Remembered, duration: DurationMs, now: EpochMs): boolean => between(at, now) < duration;

function remember(documents: Map<string, Remembered>, name: string, document: Remembered): void {
  documents.delete(name);
  documents.set(name, document);
  const [oldest] = documents.keys();
  if (documents.size > MAX_REMEMBERED && oldest !== undefined) documents.delete(oldest);
}
