import type { VNode } from 'preact';
import { withoutTenant } from '../../../../lambda/core/inbox/tenant-keys.ts';
import type { EmulatorState } from '../../../base/views.ts';
import { Card, PageHeading, Table } from '../components/layout.tsx';
import { Empty, Loaded } from '../components/states.tsx';
import { Figure, Status, TenantLine, Time, Words } from '../components/values.tsx';
import { visible } from '../format.ts';
import { eventHref, href, type ViewProps } from '../route.ts';
import { useResource } from '../use-resource.ts';

export function Deliveries({ session }: ViewProps): VNode {
  const state = useResource<EmulatorState>('state.json', session.refreshMs);
  return (
    <>
      <PageHeading title="Deliveries">
        Outcomes since the emulator started, including duplicates, rejections and outbox messages.
      </PageHeading>
      <Loaded resource={state}>
        {({ counts, deliveries }) => (
          <>
            <ul class="figures">
              {Object.entries({ processed: 0, duplicate: 0, ...counts }).map(([outcome, count]) => (
                <Figure key={outcome} label={outcome} value={count} />
              ))}
            </ul>
            <Card title="Latest deliveries">
              {deliveries.length === 0 ? (
                <Empty title="No deliveries yet">
                  <a href={href('send')}>Send a sample event</a>
                </Empty>
              ) : (
                <Table
                  stacks
                  label="Latest deliveries"
                  columns={['Outcome', 'Event', 'Source', 'Type', 'Duration', 'Time']}
                >
                  {deliveries.map(({ number, at, outcome, source, type, eventId, isEvent, durationMs, reason }) => (
                    <tr key={number}>
                      <td>
                        <Status value={outcome} />
                      </td>
                      <td class="primary-cell">
                        <code>
                          {isEvent ? <a href={eventHref({ source, eventId })}>{visible(eventId)}</a> : visible(eventId)}
                        </code>
                        <TenantLine source={source} />
                        <p class="muted">{visible(reason)}</p>
                      </td>
                      <td>{visible(withoutTenant(source))}</td>
                      <td>
                        <Words text={type} />
                      </td>
                      <td class="muted">{durationMs !== undefined && `${durationMs}\u00a0ms`}</td>
                      <td class="muted">
                        <Time at={at} />
                      </td>
                    </tr>
                  ))}
                </Table>
              )}
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}
