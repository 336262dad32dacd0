import type { VNode } from 'preact';
import type { RecordedEffects } from '../../../base/views.ts';
import { describeOmitted, explainMissing, SQL_WRITES } from '../../../records/describe-effects.ts';
import { visible } from '../format.ts';
import { withQuery } from '../request.ts';
import { useResource } from '../use-resource.ts';
import type { EventActionProps } from './actions.tsx';
import { Card } from './layout.tsx';
import { Messages, type ParkedProps } from './messages.tsx';
import { Time } from './values.tsx';

/** Effects are written just after the commit, so the page keeps asking for this long. */
const RECENT_MS = 60_000;

/** An event's writes, steps and messages. Effects are loaded separately, because they need the payload IAM permission. */
export function Effects({ session, event, parked, onChoose }: EventActionProps & ParkedProps): VNode {
  const { source, eventId, processedAt, status, timeline } = event;
  const wasApplied = status === 'archived' || timeline.some(({ kind }) => kind === 'processed');
  const isRecent = processedAt !== null && Date.now() - Date.parse(processedAt) < RECENT_MS;
  const { data, error } = useResource<readonly RecordedEffects[]>(
    session.hasHistory && wasApplied && !event.isForwarded ? withQuery('api/effects', { source, eventId }) : undefined,
    isRecent ? session.refreshMs : undefined,
  );
  const current = data?.find(({ isCurrent }) => isCurrent);
  const note = error === undefined ? data && explainMissing(event, data) : `Not shown. ${error}`;
  return (
    <>
      {(current ?? note) !== undefined && (
        <Card title="Effects">
          {current === undefined ? <p class="card-text muted">{note}</p> : <EffectList {...current} />}
        </Card>
      )}
      <Messages
        session={session}
        event={event}
        parked={parked}
        payloads={current?.messages ?? []}
        onChoose={onChoose}
      />
      {data
        ?.filter(({ isCurrent }) => !isCurrent)
        .map((earlier) => (
          <Card
            key={earlier.appliedAt}
            title={status === 'archived' ? 'Recorded effects' : 'Effects of an earlier application'}
            actions={
              <span class="muted">
                {earlier.release !== null && `Release ${visible(earlier.release)}, `}
                <Time at={earlier.appliedAt} />
              </span>
            }
          >
            <EffectList {...earlier} />
          </Card>
        ))}
    </>
  );
}

/** The messages of the current application have their own card, with their status. */
const EffectList = ({ isCurrent, writes, steps, messages, omitted }: RecordedEffects): VNode => (
  <ul class="list">
    {writes === null && <li class="muted">{SQL_WRITES}</li>}
    {writes?.length === 0 && omitted === 0 && <li class="muted">The handler made no writes.</li>}
    {writes?.map(({ operation, table, key, change }, n) => (
      <Effect key={n} kind={operation} name={table} item={key} value={change} />
    ))}
    {steps.map(({ name, result }) => (
      <Effect key={`step ${name}`} kind="Step" name={name} value={result} />
    ))}
    {!isCurrent &&
      messages.map(({ id, topic, payload }) => <Effect key={id} kind="Message" name={topic} value={payload} />)}
    {omitted > 0 && <li class="muted">{describeOmitted(omitted)}</li>}
  </ul>
);

const Effect = ({
  kind,
  name,
  item = '',
  value,
}: Record<'kind' | 'name' | 'value', string> & { item?: string }): VNode => (
  <li class="effect">
    <span class="badge">{kind}</span>
    <span class="row">
      <strong>{visible(name)}</strong>
      {item !== '' && <code class="muted">{visible(item)}</code>}
    </span>
    {value !== '' && <pre>{visible(value)}</pre>}
  </li>
);
