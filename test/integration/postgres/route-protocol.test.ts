/** The vectors and statements of the route protocol's reference page agree with `forward` and `db.route`. */
import { hkdfSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { epochMs } from '../../../lambda/core/time.ts';
import { asBytes } from '../../../lambda/extensions/forward/build-request.ts';
import {
  probeAttempt,
  signForwardHeader,
  verifyForwardHeader,
} from '../../../lambda/extensions/forward/protocol/forward-header.ts';
import { blocksOf, textOf } from '../../support/docs/pages.ts';
import { anApplication } from '../../support/postgres/ambient/application.ts';
import { PG } from '../../support/postgres/ambient/clients.ts';
import { useServers } from '../../support/postgres/conformance.ts';

const PAGE = 'docs/reference/route-protocol.md';
const blocks = (wanted: string) => blocksOf(PAGE).flatMap(({ language, code }) => (language === wanted ? code : []));
const vectors = JSON.parse(blocks('json')[0] ?? '');
const [INSERT = '', ADVANCE = '', COMPLETE = '', PRUNE = ''] = blocks('sql');

const servers = useServers();

it('the derived key is the HKDF of the secret', () => {
  expect(Buffer.from(hkdfSync('sha256', vectors.secret, '', 'oncehook-forward v1', 32)).toString('hex')).toBe(
    vectors.keyHex,
  );
});

it.each([
  ['event', vectors.event.payload],
  ['probe', probeAttempt(epochMs(vectors.probe.payload.recordExpiresAt * 1000))],
])('the %s vector is what forward signs, and db.route accepts it until it expires', async (name, attempt) => {
  const { header, payload, ...given } = vectors[name];
  const [headers, body] = [asBytes(given.headers), Buffer.from(given.body)];
  const request = {
    header: (key: string) => ({ ...headers, 'oncehook-forward': header })[key],
    readBody: async () => body,
  };
  const at = (now: number) => verifyForwardHeader(request, [vectors.secret], epochMs(now));

  expect(signForwardHeader(attempt, { headers, body }, vectors.secret)).toBe(header);
  expect(JSON.parse(Buffer.from(header.split('.')[1], 'base64url').toString())).toEqual(payload);
  expect(await Promise.all([vectors.nowMs, 1_800_000_090_000, 1_800_000_090_001].map(at))).toMatchObject([
    { kind: 'valid' },
    { kind: 'valid' },
    { reason: 'expired' },
  ]);
});

async function aDatabase() {
  const app = await anApplication(servers(), PG);
  /** Runs a statement of the page, and returns whether it changed a row. */
  async function run(statement: string, values: Readonly<Record<string, unknown>> = {}): Promise<boolean> {
    const given: unknown[] = [];
    const text = statement.replace(/ :(\w+)|\(:(\w+)/g, (all, a, b) => `${all[0]}$${given.push(values[a ?? b])}`);
    return (await app.pool.query(text, given)).rowCount !== 0;
  }
  async function record(key: string, recordExpiresAt = 2e9): Promise<void> {
    await run(INSERT, { key, generation: 1000, recordExpiresAt, minGap: 1 });
    await run(COMPLETE, { key, generation: 1000 });
  }
  return { ...app, run, record };
}

it("db.route and the page's statements give each generation vector its mark", async () => {
  const { deliver, run, record } = await aDatabase();
  const rows = [...textOf(PAGE).matchAll(/^\| (\d+) \| (\w+) \| (\S+) \| `(.+)` \|$/gm)];
  expect(rows).toHaveLength(10);

  for (const [key, ...cells] of rows) {
    const [generation, replay, dedupWindow] = cells
      .slice(0, 3)
      .map((cell) => (cell === 'absent' ? undefined : JSON.parse(cell)));
    const window = dedupWindow === 'forever' ? Number.MAX_SAFE_INTEGER : dedupWindow;
    const minGap = replay === true ? 1 : (window ?? 1);
    await record(key);
    await record(`${key} again`);

    const mark = (await deliver(() => {}, { key, generation, replay, dedupWindow })).slice(4);
    const isInserted = await run(INSERT, { key: `${key} again`, generation, recordExpiresAt: 2e9, minGap });

    expect([key, mark, isInserted]).toEqual([key, cells[3], cells[3] === 'applied']);
  }
});

it("db.route and the page's statement reject each other's epochs", async () => {
  const { deliver, run } = await aDatabase();
  const advance = (epoch: number) => run(ADVANCE, { lockKey: 'lock:#a', epoch });
  const send = (epoch: number) => deliver(() => {}, { lock: { key: 'lock:#a', epoch } });

  expect([await advance(5), await send(5), await send(6), await advance(6), await advance(7)]).toEqual([
    true,
    '409 lower-epoch 5',
    '200 applied',
    false,
    true,
  ]);
});

it("the page's statement deletes only the expired records of routes", async () => {
  const { pool, run, record, records } = await aDatabase();
  await record('current');
  for (const key of ['expired', 'handler']) await record(key, 1);
  await pool.query(`update oncehook.oncehook_events set output = '{"messages":[]}' where key = 'handler'`);

  await run(PRUNE);

  expect(await records()).toEqual(['current', 'handler']);
});
