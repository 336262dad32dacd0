import type { VNode } from 'preact';
import type { EventLinks } from '../event-links.ts';
import { visible } from '../format.ts';
import { withQuery } from '../request.ts';
import { useResource } from '../use-resource.ts';
import type { EventActionProps } from './actions.tsx';
import { Card } from './layout.tsx';
import { CopyButton } from './values.tsx';

/** The commands that correct an applied event, and the log lines that count its duplicates. */
export function NextSteps({ session, event }: Omit<EventActionProps, 'onChoose'>): VNode | null {
  const { source, eventId, status, payload, repair } = event;
  const isApplied = status === 'processed' && repair === undefined;
  const { data } = useResource<EventLinks>(isApplied ? withQuery('api/event-links', { source, eventId }) : undefined);
  if (data === undefined) return null;
  return (
    <>
      {payload === 'stored' && (
        <Card title="Correct this event">
          <ul class="list">
            <Copyable text={data.repair} label="repair command">
              A repair runs a second handler once. Use it if the writes were wrong. First write that handler, add it to
              the source's repairs, and deploy it. Replace NAME with its key in repairs, such as tenfold-credit.
            </Copyable>
            <Copyable text={data.replay} label="replay command">
              A replay runs the handler again, and repeats every write and every step, even if it calls alsoOnce. It
              sends only the messages that the event has never sent. Use it only if the handler did nothing, or writes
              the whole state.
            </Copyable>
          </ul>
        </Card>
      )}
      {!session.isLocal && (
        <Card
          title="Duplicates"
          actions={
            data.logsUrl !== undefined && (
              <a href={data.logsUrl} target="_blank" rel="noreferrer">
                Logs Insights
              </a>
            )
          }
        >
          <ul class="list">
            <Copyable text={data.logsQuery} label="log query">
              Only the logs show each duplicate. Run this query on the log groups of the receive function and the
              worker.
            </Copyable>
          </ul>
        </Card>
      )}
    </>
  );
}

const Copyable = ({ text, label, children }: Readonly<Record<'text' | 'label' | 'children', string>>): VNode => (
  <li>
    <div class="spread">
      <span class="muted">{children}</span>
      <CopyButton text={text} label={label} />
    </div>
    <pre class="stack">{text.split('\n').map(visible).join('\n')}</pre>
  </li>
);
