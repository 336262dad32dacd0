import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol } from '../../support/protocol.ts';
import { addTo } from '../../support/releases/two-releases.ts';

/** The DynamoDB requests of the event `bazaar#slip_1`, which records a step, fails, and is applied by its second attempt. */
export async function recordRequests() {
  const stage = await createMemoryStage();
  const protocol = createProtocol(stage);
  for (const isDown of [true, false]) {
    await protocol.process(anEvent({ eventId: 'slip_1' }), async (_event, work) => {
      await work.step('quote', async () => 1);
      if (isDown) throw new Error('down');
      work.write(addTo('merchant-1', 1));
    });
  }
  return stage.calls.map(({ name, input }) => ({ action: name.replace(/Command$/, ''), input: { ...input } }));
}
