import type { VNode } from 'preact';
import type { EmulatorState } from '../../../base/views.ts';
import { Card, PageHeading, Table } from '../components/layout.tsx';
import { Empty, Loaded } from '../components/states.tsx';
import { plural, visible } from '../format.ts';
import { href, type ViewProps } from '../route.ts';
import { useResource } from '../use-resource.ts';

export function Tables({ session, query }: ViewProps): VNode {
  const state = useResource<EmulatorState>('state.json', session.refreshMs);
  const tables = state.data?.tables ?? [];
  const table = tables.find(({ key }) => key === query['table']) ?? tables[0];
  const tabs = (
    <nav class="segments" aria-label="Table">
      {tables.map(({ key }) => (
        <a key={key} href={href('tables', { table: key })} aria-current={key === table?.key}>
          {key}
        </a>
      ))}
    </nav>
  );
  return (
    <>
      <PageHeading title="Tables" actions={table !== undefined && tabs}>
        Items in the emulator's DynamoDB tables.
      </PageHeading>
      <Loaded resource={state}>
        {() =>
          table !== undefined && (
            <Card title={table.key} actions={<code class="muted">{table.name}</code>}>
              {table.rows.length === 0 ? (
                <Empty title="This table is empty" />
              ) : (
                <Table label={table.key} columns={table.columns}>
                  {table.rows.map((row) => (
                    <tr key={JSON.stringify(row)}>
                      {row.map((cell, n) => (
                        <td key={table.columns[n]} title={cell}>
                          {visible(cell)}
                        </td>
                      ))}
                    </tr>
                  ))}
                </Table>
              )}
              {table.more && (
                <p class="card-foot muted">Showing {plural(table.rows.length, 'item')}. The table has more.</p>
              )}
            </Card>
          )
        }
      </Loaded>
    </>
  );
}
