import type { VNode } from 'preact';
import type { EventRow } from '../../api.ts';
import { visible } from '../format.ts';
import { eventHref } from '../route.ts';
import { Table } from './layout.tsx';
import { Status, Tags, Time } from './values.tsx';

interface Props {
  readonly label: string;
  readonly events: readonly EventRow[];
  readonly showsErrors: boolean;
}

export const EventTable = ({ label, events, showsErrors }: Props): VNode => (
  <div class="events">
    <Table stacks label={label} columns={['Status', 'Event', 'Source', 'Type', 'Tags', 'Received']}>
      {events.map((event) => (
        <tr key={event.key}>
          <td>
            <Status value={event.status} />
          </td>
          <td class="primary-cell">
            <a href={eventHref(event)}>
              <code>{visible(event.eventId)}</code>
            </a>
            {showsErrors && ['failed', 'parked'].includes(event.status) && (
              <p class="muted">{visible(event.lastError?.message ?? '')}</p>
            )}
          </td>
          <td>{event.source}</td>
          <td>{visible(event.type)}</td>
          <td>{event.tags.length > 0 && <Tags tags={event.tags} />}</td>
          <td class="muted">
            <Time at={event.receivedAt} />
          </td>
        </tr>
      ))}
    </Table>
  </div>
);
