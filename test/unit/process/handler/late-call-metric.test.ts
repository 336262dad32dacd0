import { afterAll, describe, expect, it } from 'vitest';
import { createConsumerTelemetry } from '../../../../lambda/adapters/telemetry/consumer-telemetry.ts';
import { createTelemetry } from '../../../../lambda/adapters/telemetry/telemetry.ts';
import { createApply } from '../../../../lambda/entry/apply.ts';
import type { Work } from '../../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { startPglite } from '../../../support/pglite.ts';
import { createProtocol } from '../../../support/protocol.ts';
import { collectWrittenLines } from '../../../support/written-lines.ts';

type Late = Pick<Work, 'emit' | 'alsoOnce'>;
type Handle = (event: unknown, work: Late) => Promise<void>;

const pglite = await startPglite();
await pglite.exec(schemaSql());
const db = postgres(() => fromPglite(pglite));
afterAll(() => pglite.close());
let lastId = 0;

describe.each([
  ['a handler', (handle: Handle) => handle, 'bazaar'],
  ['a consumer', (handle: Handle) => handle, 'outbox:'],
  ['a SQL handler', (handle: Handle) => db.handler(handle), 'bazaar'],
  ['prepare', (handle: Handle) => db.handler({ prepare: handle as never, apply: async () => {} }), 'bazaar'],
])('a late call of %s', (title, wrap, source) => {
  const written = collectWrittenLines();
  const counted = () => written.map((line) => JSON.parse(line)).filter((line) => 'EventWarnings' in line);

  async function start() {
    const telemetry = (source === 'outbox:' ? createConsumerTelemetry : createTelemetry)('Test');
    const { stage, process } = createProtocol(await createMemoryStage(), {
      createApply: (config, parts) => createApply(config, { ...parts, telemetry }),
    });
    let kept: Late | undefined;
    const send = async (use: (work: Late) => unknown = () => {}) => {
      const handle = wrap(async (_event, work) => {
        kept = work;
        await use(work);
      });
      // The handlers write nothing, but one test needs them to take their names.
      const rule = { handle, ignoreWarnings: ['unused-name'] };
      return (await process(anEvent({ source, eventId: `bazaar#${++lastId}#1` }), rule)).kind;
    };
    return { stage, send, callLate: () => void [kept?.emit('late', {}), kept?.alsoOnce('late')] };
  }

  it.each(['during', 'after'])('%s the commit is counted once, under its source', async (when) => {
    const { stage, send, callLate } = await start();
    if (when === 'during') stage.intercept(callLate);

    expect(await send()).toBe('processed');
    if (when === 'after') callLate();

    expect(counted()).toMatchObject([
      {
        EventWarnings: 1,
        source: 'bazaar',
        eventId: `bazaar#${lastId}#1`,
        errorMessage: expect.stringContaining('work.emit'),
      },
    ]);
  });

  it('is not counted after a failed attempt or a skipped twin', async () => {
    const { send, callLate } = await start();
    await send((work) => work.alsoOnce(title));

    expect(await send((work) => work.alsoOnce(title))).toBe('duplicate');
    callLate();
    expect(await send(() => Promise.reject(new Error('down')))).toBe('failed');
    callLate();

    expect(counted()).toEqual([]);
  });
});
