import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { EventRow, Session, WaitingEvents } from '../../../base/views.ts';
import { messageOf, type Query, request, withQuery } from '../request.ts';
import { type Action, ActionDialog } from './actions.tsx';

interface ButtonsProps {
  readonly session: Session;
  /** Text appended to each button's verb, such as ` all`. */
  readonly suffix: string;
  readonly isBusy?: boolean;
  readonly onChoose: (kind: 'retry' | 'park') => void;
}

function Buttons({ session: { canWrite, hasHistory }, suffix, isBusy = false, onChoose }: ButtonsProps): VNode {
  const disabled = !canWrite || !hasHistory || isBusy;
  const withHistory = canWrite ? undefined : 'Restart the console with --allow-writes';
  const title = hasHistory ? withHistory : 'Needs event history';
  return (
    <>
      <button type="button" disabled={disabled} title={title} onClick={() => onChoose('park')}>
        Park{suffix}
      </button>
      <button type="button" class="primary" disabled={disabled} title={title} onClick={() => onChoose('retry')}>
        Retry{suffix} now
      </button>
    </>
  );
}

/** Retry and Park for one waiting event. */
export const WaitingButtons = ({
  session,
  event,
  onChoose,
}: {
  readonly session: Session;
  readonly event: EventRow;
  readonly onChoose: (action: Action) => void;
}): VNode => <Buttons session={session} suffix="" onChoose={(kind) => onChoose({ kind, events: [event] })} />;

/** Retry and Park for all waiting events that match the filters, not only those on the page. */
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

  async function choose(kind: 'retry' | 'park'): Promise<void> {
    setState({ isBusy: true });
    try {
      const response = await request(withQuery('api/waiting-events', filters), {});
      const { events, commands, isTruncated }: WaitingEvents = await response.json();
      if (events.length === 0) setState({ notice: 'No waiting events match.' });
      else if (!isTruncated) setState({ action: { kind, events } });
      else
        setState({
          action: { kind, events },
          notice: `Only the oldest ${events.length} were selected. For all, run: ${commands[kind]}`,
        });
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
      <Buttons session={session} suffix=" all" isBusy={isBusy} onChoose={choose} />
      {action !== undefined && <ActionDialog {...action} session={session} onClose={close} />}
    </>
  );
}
