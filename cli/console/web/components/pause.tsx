import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { PauseState, Session } from '../../../base/views.ts';
import { visible } from '../format.ts';
import { post } from '../request.ts';
import { useResource } from '../use-resource.ts';
import { AuditFields, ConfirmDialog } from './confirm-dialog.tsx';
import { Time } from './values.tsx';

/**
 * The pause state refreshes this many times more slowly, because Lambda's control plane allows few requests per second
 * for the whole account.
 */
const REFRESH_FACTOR = 3;

interface PauseProps {
  readonly session: Session;
  /** Renders the page. `control` is the Pause button of a running worker, or the reason why there is none. */
  readonly children: (control: ComponentChildren) => ComponentChildren;
}

const byWhom = ({ by, at, reason }: NonNullable<PauseState['note']>): VNode => (
  <>
    {' '}
    by {visible(by)} since <Time at={at} /> ({visible(reason)})
  </>
);

/** What a pause does not stop. */
const describeRunning = (unheld = ''): string =>
  `${unheld.replaceAll('`', '')} The worker's pause does not hold outbox messages.`;

/** Shows a banner above every page while the worker or a topic is paused. */
export function PauseBar({ session, children }: PauseProps): VNode {
  const { data, error, reload } = useResource<PauseState>('api/pause', session.refreshMs * REFRESH_FACTOR);
  const [kind, setKind] = useState<'pause' | 'resume'>();
  const button = (label: string, opens: 'pause' | 'resume'): VNode => (
    <button type="button" disabled={!session.canWrite} onClick={() => setKind(opens)}>
      {label}
    </button>
  );
  const note = data?.note;
  const who = note !== undefined && byWhom(note);

  function close(): void {
    setKind(undefined);
    reload();
  }

  return (
    <>
      {data?.isPaused === true && (
        <div class="notice warning spread" role="status">
          <span>
            <strong>The worker is paused</strong>
            {who}. Queued events and retries wait until you resume
            {session.isLocal && ', or restart the emulator'}. {describeRunning(data.unheld)}
          </span>
          {button('Resume', 'resume')}
        </div>
      )}
      {data?.isPaused === false && note !== undefined && (
        <div class="notice warning spread" role="status">
          <span>
            <strong>The worker is running</strong>, although it was paused{who}. A deployment may have started it.
          </span>
          <span class="row">
            {button('Pause again', 'pause')}
            {button('Keep running', 'resume')}
          </span>
        </div>
      )}
      {data?.topics.map((pause) => (
        <div key={pause.topic} class="notice warning" role="status">
          <strong>{pause.topic === '*' ? 'Every topic' : `The topic ${visible(pause.topic)}`} is paused</strong>
          {byWhom(pause)}. Its messages wait until you run <code>{pause.resume}</code>
        </div>
      ))}
      {children(
        error === undefined ? (
          data?.isPaused === false && note === undefined && button('Pause worker', 'pause')
        ) : (
          <span class="muted">Cannot check whether the worker is paused: {error}</span>
        ),
      )}
      {kind !== undefined && <PauseDialog kind={kind} session={session} unheld={data?.unheld} onClose={close} />}
    </>
  );
}

interface DialogProps {
  readonly kind: 'pause' | 'resume';
  readonly session: Session;
  readonly unheld: string | undefined;
  readonly onClose: () => void;
}

function PauseDialog({ kind, session, unheld, onClose }: DialogProps): VNode {
  const title = kind === 'pause' ? 'Pause the worker' : 'Resume the worker';

  async function confirm(form: FormData): Promise<VNode | undefined> {
    const { runningMs = 0 } = await post<{ runningMs?: number }>(`api/${kind}`, Object.fromEntries(form));
    if (runningMs <= 0) return undefined;
    return (
      <p class="notice warning" role="status">
        Paused. Attempts that have started can run for up to {runningMs / 1000} seconds.
      </p>
    );
  }

  return (
    <ConfirmDialog title={title} onConfirm={confirm} onClose={onClose}>
      {kind === 'resume' ? (
        <p>
          <strong>{session.name}:</strong> The worker processes the queued events.
        </p>
      ) : (
        <>
          <p>
            <strong>{session.name}:</strong> Deliveries are still acknowledged. Queued events and retries wait until you
            resume.
          </p>
          <p class="notice warning">{describeRunning(unheld)}</p>
          <AuditFields operator={session.operator} />
        </>
      )}
    </ConfirmDialog>
  );
}
