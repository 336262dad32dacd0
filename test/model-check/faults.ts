import { OncehookError } from '../../lambda/core/errors.ts';

export interface Answer {
  readonly value?: unknown;
  readonly error?: unknown;
}

export interface Request {
  readonly action: string;
  /** For people. */
  readonly about: string;
  /** Of an SQS batch. */
  readonly entries?: readonly { readonly Id: string }[] | undefined;
  readonly apply: () => unknown;
  readonly settle: (answer: Answer) => void;
}

/** What can happen to one request. `none` is no fault. */
export type Fault =
  | 'none'
  /** It never arrives, and the SDK gives up. */
  | 'refused'
  /** It is applied, and its answer is lost. */
  | 'unanswered'
  /** The SDK gives up, and it is applied at any later time. */
  | 'late'
  | 'throttled'
  | 'conflict'
  | 'killed before'
  | 'killed after'
  /** Its sender stands still until its lease is over, before it is sent or with the answer in hand. */
  | 'frozen before'
  | 'frozen after'
  /** The queue has the message twice. */
  | 'twice'
  /** The queue takes all of a batch but the first message. */
  | 'in part'
  /** The request succeeds, but every entry of the batch fails. */
  | 'entries failed';

const OF_WRITES: readonly Fault[] = [
  'refused',
  'unanswered',
  'late',
  'throttled',
  'conflict',
  'killed before',
  'killed after',
  'frozen before',
  'frozen after',
];
const OF_READS: readonly Fault[] = ['refused', 'killed before', 'frozen after'];
const OF_SENDINGS: readonly Fault[] = [
  'refused',
  'unanswered',
  'late',
  'killed before',
  'killed after',
  'frozen before',
  'twice',
];
const OF_DELETIONS: readonly Fault[] = ['refused', 'unanswered', 'killed before', 'killed after'];

const BY_ACTION: Readonly<Record<string, readonly Fault[]>> = {
  PutItem: OF_WRITES,
  UpdateItem: OF_WRITES,
  DeleteItem: OF_WRITES,
  TransactWriteItems: OF_WRITES,
  GetItem: OF_READS,
  Scan: OF_READS,
  SendMessage: OF_SENDINGS,
  SendMessageBatch: [...OF_SENDINGS, 'in part', 'entries failed'],
  ReceiveMessage: OF_READS,
  DeleteMessage: OF_DELETIONS,
  ChangeMessageVisibility: ['refused', 'killed before'],
  ChangeMessageVisibilityBatch: ['refused', 'killed before'],
  PutObject: OF_DELETIONS,
  GetObject: OF_READS,
  // A plain route cannot reject a request that arrives after its lock's lease, and the manual says so.
  Post: [...OF_DELETIONS, 'frozen after'],
  PostToWrapped: [...OF_DELETIONS, 'frozen after', 'frozen before', 'late'],
};

/** What can happen to a request, `none` first. */
export const faultsOf = (action: string): readonly Fault[] => ['none', ...(BY_ACTION[action] ?? [])];

const named = (name: string, more: object = {}): Error =>
  Object.assign(new Error(`injected ${name}`), { name, ...more });

/** What the SDK throws for a fault. */
function errorOf(fault: Fault, action: string): Error {
  // Bodies come through their adapter, whose own errors these are.
  if (action.endsWith('Object')) return new OncehookError('QUEUE_UNAVAILABLE', 'injected', { retryable: true });
  if (fault !== 'throttled' && fault !== 'conflict') return named('TimeoutError');
  const [code, name] =
    fault === 'throttled'
      ? ['ThrottlingError', 'ProvisionedThroughputExceededException']
      : ['TransactionConflict', 'TransactionConflictException'];
  return action === 'TransactWriteItems'
    ? named('TransactionCanceledException', { CancellationReasons: [{ Code: code }] })
    : named(name);
}

function apply(request: Request): Answer {
  try {
    return { value: request.apply() };
  } catch (error) {
    return { error };
  }
}

/** Does to the world what comes of a request. @returns what its sender is told; nothing when there is none any more. */
export function outcomeOf(request: Request, fault: Fault | 'arrives late'): Answer | undefined {
  switch (fault) {
    case 'none':
    case 'frozen after':
      return apply(request);
    case 'arrives late':
    case 'killed after':
      apply(request);
      return undefined;
    case 'killed before':
      return undefined;
    case 'twice':
      apply(request);
      return apply(request);
    case 'in part': {
      const { value } = apply(request);
      const { Successful: [first, ...others] = [] } = value as { readonly Successful?: readonly { Id: string }[] };
      return { value: { Successful: others, Failed: [{ ...first, Code: 'InternalError', SenderFault: false }] } };
    }
    case 'entries failed':
      return {
        value: { Failed: request.entries?.map(({ Id }) => ({ Id, Code: 'InternalError', SenderFault: false })) },
      };
    case 'unanswered':
      apply(request);
      return { error: errorOf(fault, request.action) };
    default:
      return { error: errorOf(fault, request.action) };
  }
}
