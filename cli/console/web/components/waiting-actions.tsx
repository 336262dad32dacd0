import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { EventMessage, Session, WaitingEvents, WaitingMessages } from '../../../base/views.ts';
import { messageOf, type Query, request, withQuery } from '../request.ts';
import { type Action, ActionDialog, type EventActionProps, messageAction } from './actions.tsx';

const hintFor = ({ canWrite }: Session) => (canWrite ? undefined : 'Restart the console with --allow-writes');

interface ButtonsProps {
  readonly session: Session;
  /** Text appended to each button's verb, such as ` all`. */
  readonly suffix: string;
  readonly isBusy?: boolean;
  /** Set if the buttons act on outbox messages, which needs no history. */
  readonly isForMessages?: boolean;
  readonly onChoose: (kind: 'retry' | 'park') => void;
}

function Buttons({ session, suffix, isBusy = false, isForMessages = false, onChoose }: ButtonsProps): VNode {
  const isSupported = session.hasHistory || isForMessages;
  const disabled = !session.canWrite || !isSupported || isBusy;
  const title = isSupported ? hintFor(session) : 'Needs event history';
  return (
    <>
      <button type="button" disabled={disabled} title={title} onClick={() => onChoose('park')}>
        Park{suffix}
      </button>
      <button type="button" class="primary" disabled={disabled} title={title} onClick={() => onChoose('retry')}>
        {isForMessages ? `Retry${suffix}` : `Retry${suffix} now`}
      </button>
    </>
  );
}

/** Retry and Park for one waiting event. */
export const WaitingButtons = ({ session, event, onChoose }: EventActionProps): VNode => (
  <Buttons session={session} suffix="" onChoose={(kind) => onChoose({ kind, events: [event] })} />
);

/** The statuses of a message that needs no parking, unless a redrive is waiting. */
const SETTLED = ['consumed', 'parked', 'discarded'];

/** Retry and Park for the unfinished messages of one event. */
export function MessageButtons({
  session,
  messages,
  onChoose,
}: {
  readonly session: Session;
  readonly messages: readonly EventMessage[];
  readonly onChoose: (action: Action) => void;
}): VNode | null {
  if (!session.hasConsumer) return null;
  function button(kind: 'retry' | 'park', label: string, isChosen: (message: EventMessage) => boolean): VNode | null {
    const ids = messages.filter(isChosen).map(({ id }) => id);
    return ids.length === 0 ? null : (
      <button
        type="button"
        class="small"
        disabled={!session.canWrite}
        title={hintFor(session)}
        onClick={() => onChoose(messageAction(kind, ids))}
      >
        {label} {ids.length === 1 ? 'message' : 'messages'}
      </button>
    );
  }
  return (
    <>
      {button('park', 'Park', ({ status, mayBeQueued }) => mayBeQueued === true || !SETTLED.includes(status))}
      {button('retry', 'Retry', ({ status, wasPaused }) => status === 'failed' && wasPaused !== true)}
    </>
  );
}

/** Asks the server what an action on everything that matches the filters would change. */
async function select(kind: 'retry' | 'park', filters: Query, isForMessages: boolean) {
  const path = isForMessages ? `api/waiting-messages/${kind}` : 'api/waiting-events';
  const selected: WaitingEvents | WaitingMessages = await (await request(withQuery(path, filters), {})).json();
  const action: Action = 'ids' in selected ? messageAction(kind, selected.ids) : { kind, events: selected.events };
  return { action, command: selected.commands?.[kind], isTruncated: selected.isTruncated };
}

const NOTHING_TO_RETRY = 'No message can be retried. One that waits for its rate limit keeps its slot.';

/** Retry and Park for all waiting events or messages that match the filters, not only those on the page. */
export function AllWaitingButtons({
  session,
  filters,
  onDone,
}: {
  readonly session: Session;
  readonly filters: Query;
  readonly onDone: () => void;
}): VNode {
  const [{ action, notice, isBusy = false }, setState] = useState<{
    action?: Action;
    notice?: string;
    isBusy?: boolean;
  }>({});
  const isForMessages = filters['messageStatus'] !== undefined;

  async function choose(kind: 'retry' | 'park'): Promise<void> {
    setState({ isBusy: true });
    try {
      const { action, command, isTruncated } = await select(kind, filters, isForMessages);
      const { length } = action.events;
      if (length === 0 && isForMessages && kind === 'retry') setState({ notice: NOTHING_TO_RETRY });
      else if (length === 0) setState({ notice: `No waiting ${isForMessages ? 'messages' : 'events'} match.` });
      else if (!isTruncated) setState({ action });
      else {
        // The command also parks the messages of events that have no failed one.
        const all = isForMessages && kind === 'park' ? 'all, and for those that have had no attempt' : 'all';
        const rest = command === undefined ? 'Repeat this for the rest.' : `For ${all}, run: ${command}`;
        setState({ action, notice: `Only the oldest ${length} were selected. ${rest}` });
      }
    } catch (error) {
      setState({ notice: messageOf(error) });
    }
  }

  function close(): void {
    setState(({ action: _, ...rest }) => rest);
    onDone();
  }

  return (
    <>
      <span class="muted" role="status">
        {notice}
      </span>
      <Buttons
        session={session}
        suffix={isForMessages ? ' messages' : ' all'}
        isForMessages={isForMessages}
        isBusy={isBusy}
        onChoose={choose}
      />
      {action !== undefined && <ActionDialog {...action} session={session} onClose={close} />}
    </>
  );
}
