import { describe, expect, it } from 'vitest';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import { clearEvent } from '../../../cli/inbox/clear.ts';
import { forward } from '../../../lambda/extensions/forward/forward.ts';
import { defineSources, github } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol, credit } from '../../support/protocol.ts';

const fail = () => Promise.reject(new Error('failed'));

async function leftBySqlHandler(status: string) {
  const protocol = createProtocol(await createMemoryStage());
  await protocol.process(anEvent(), fail);
  const [row] = await protocol.stage.items('inbox');
  await protocol.stage.put('inbox', { ...row, status, store: 'postgres', generation: 1 });
  return protocol;
}

describe('a DynamoDB handler that replaces a SQL handler', () => {
  it.each(['claimed', 'failed'])('parks a %s event until an operator clears it', async (status) => {
    const { process, stage, clock } = await leftBySqlHandler(status);
    const parked = { kind: 'parked', reason: 'possibly-applied' };

    expect([await process(anEvent(), credit()), await process(anEvent(), credit())]).toMatchObject([parked, parked]);

    const inbox = createOperatorInbox({ client: stage.client, table: TABLES.inbox, isLocal: true });
    await clearEvent(inbox, clock, (await inbox.read(anEvent().key)) ?? expect.unreachable(), {
      by: 'ops',
      reason: 'checked',
    });
    await process(anEvent(), fail);

    expect((await process(anEvent(), credit())).kind).toBe('processed');
  });

  it('applies an event that the SQL handler parked after confirming that PostgreSQL had no record of it', async () => {
    const { process } = await leftBySqlHandler('parked');
    await process(anEvent(), fail);

    expect((await process(anEvent(), credit())).kind).toBe('processed');
  });
});

it('forward parks an event that a SQL handler may have applied', async () => {
  const { process, stage, clock } = await leftBySqlHandler('failed');
  await stage.put('inbox', { ...(await stage.items('inbox'))[0], generation: clock.now() });
  const on = { push: forward(() => expect.unreachable(), { secret: 'app' }) };
  const rule = defineSources({ repo: { provider: github(), on } })
    .get('repo')
    ?.rules.get('push');

  expect(await process(anEvent(), rule?.handle as never)).toMatchObject({ kind: 'parked', reason: 'possibly-applied' });
});
