import { describe, expect, it } from 'vitest';
import { createLog } from '../../../lambda/adapters/telemetry/log.ts';
import { METRICS } from '../../../lambda/contract.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

describe('a log line', () => {
  const written = collectWrittenLines();

  it.each([
    [{ source: 'shop/acme', eventId: 'e1' }, 'shop', 'acme'],
    [{ source: 'repair:fix:shop/acme' }, 'repair:fix:shop', 'acme'],
    [{ source: 'outbox:', eventId: 'shop/acme#e1#1' }, 'outbox:', 'acme'],
    [{ messageId: 'shop/acme#e1#1' }, undefined, 'acme'],
    [{ source: 'plain', eventId: 'shop/acme#e1' }, 'plain', undefined],
    [{ messageId: 'plain#shop/acme#1' }, undefined, undefined],
  ])('about %j has the source %s and the tenant %s', (fields, source, tenant) => {
    createLog('Oncehook/test').write('WARN', 'something', fields);

    const line = JSON.parse(written[0] ?? '');
    expect([line.source, line.tenant]).toEqual([source, tenant]);
  });

  it('reports its metrics by source, and never by tenant', () => {
    const measured = { source: 'shop/acme', values: [{ name: METRICS.processed, value: 1 }] };

    createLog('Oncehook/test').write('INFO', 'event outcome', { source: 'shop/acme' }, measured);

    expect(written[0]).not.toContain('shop/acme');
    expect(JSON.parse(written[0] ?? '')._aws.CloudWatchMetrics).toMatchObject([{ Dimensions: [['source'], []] }]);
  });
});
