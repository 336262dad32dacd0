/** A provider's test event is often years old. Its own time explains why it was not applied. */
import { describe, expect, it } from 'vitest';
import { createTelemetry } from '../../../lambda/adapters/telemetry/telemetry.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createReceiver } from '../../support/receiver.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

const TIME = '2022-05-31T15:56:31.835Z';
const at = Date.parse(TIME);

const inUnit = (unit: 's' | 'ms') => hmac({ ...SHOP, eventTime: { from: '$.at', unit } });
const timed = { provider: inUnit('ms'), on: { paid: async () => {} } };
const sources = defineSources({
  inline: timed,
  worker: { ...timed, process: 'queued' },
  misread: { ...timed, provider: inUnit('s') },
  dropping: { ...timed, olderThanWindow: 'drop' },
});

describe.each([...sources.keys()])('an expired event of the source %s', (source) => {
  const written = collectWrittenLines();

  it('is listed and shown with its own time', async () => {
    const h = await createTestSystem({ sources });
    await h.deliver('e1', 'paid', { at }, source);
    await h.workAll();

    for (const command of ['events list', 'events show e1', ...(source === 'dropping' ? [] : ['dlq list'])]) {
      expect((await h.run(command)).printed.join('\n'), command).toMatch(new RegExp(`event time +${TIME}`));
      expect(await h.json(command), command).toMatchObject([{ eventTime: TIME }]);
    }
  });

  it('is logged with its own time, unlike other events', async () => {
    const telemetry = createTelemetry('Oncehook/test');
    const secrets = { [source]: ['whsec_test-secret-1'] };
    const receiver = await createReceiver(sources, secrets, undefined, undefined, { telemetry });

    await receiver.sendSigned(source, { body: JSON.stringify({ id: 'old', type: 'paid', at }) });
    await receiver.sendSigned(source, { body: JSON.stringify({ id: 'new', type: 'paid', at: T0 }) });
    await receiver.workAll();

    const timedLines = written.map((line) => JSON.parse(line)).filter((line) => 'eventTime' in line);
    expect(timedLines).toMatchObject([{ outcome: 'expired', eventId: 'old', eventTime: TIME }]);
  });
});
