import { describe, expect, it } from 'vitest';
import { createLogFeed } from '../../functions/log-feed.ts';
import { formatLogEntry, paintPlain } from '../../functions/print-log.ts';

function printed(text: string, from: 'function' | 'platform' = 'function'): string | undefined {
  const logs = createLogFeed();
  logs.write({ functionKey: 'receive', instanceId: 'i-1', from, text });
  const [entry] = logs.entries;
  return entry === undefined ? undefined : formatLogEntry(entry, paintPlain);
}

describe('formatLogEntry', () => {
  it('prints an outcome as one short line', () => {
    const line = printed(
      '{"level":"INFO","message":"event outcome","outcome":"duplicate","source":"stripe","eventType":"invoice.paid","eventId":"evt_1","durationMs":4}',
    );

    expect(line).toBe('receive  duplicate    stripe  invoice.paid  evt_1  4 ms');
  });

  it.each([
    [{ errorMessage: "ENOENT: no such file or directory, open 'emails/a.html'" }, true],
    [{ errorMessage: 'template not found: a.html' }, true],
    [{ errorMessage: 'Cannot render', errorCauses: "Error: ENOENT: no such file or directory, open 'a.html'" }, true],
    [{ errorMessage: 'Mail API: 500' }, false],
  ])('advises copyFiles only for a missing file: %j', (error, isAdvised) => {
    const line = printed(JSON.stringify({ message: 'event outcome', outcome: 'queued', errorName: 'Error', ...error }));

    expect(/holds no key, list it in bundling\.copyFiles/.test(String(line))).toBe(isAdvised);
  });

  it('prints the time of an expired event', () => {
    const line = printed(
      '{"level":"INFO","message":"event outcome","outcome":"expired","source":"clerk","eventType":"user.created","eventId":"msg_1","eventTime":"2022-05-31T15:56:31.835Z"}',
    );

    expect(line).toBe('receive  expired      clerk  user.created  msg_1  event time 2022-05-31T15:56:31.835Z');
  });

  it("shortens the bundle's line that Node.js prints after an unhandled rejection, but not a console.log", () => {
    const long = 'a;'.repeat(20_500);

    expect(printed(long)).toBe(`receive  ${long.slice(0, 499)}…`);
    expect(printed(long, 'platform')).toContain(long);
    expect(printed(JSON.stringify({ level: 'INFO', message: long }))).toContain(long);
  });

  it('shows the tenant with the source', () => {
    const line = printed(
      '{"message":"event outcome","outcome":"processed","source":"shop","tenant":"7","eventId":"1"}',
    );

    expect(line).toBe('receive  processed    shop/7  1');
  });

  it('shows the name that a rejected request used', () => {
    const fields = { outcome: 'unauthenticated', source: 'shop', tenantName: 'acne', reason: 'unknown_tenant' };

    expect(printed(JSON.stringify({ message: 'delivery rejected', ...fields }))).toBe(
      'receive  unauthenticated  shop  unknown_tenant: the URL has the name acne',
    );
  });

  it("omits that name if it is the tenant's ID", () => {
    const fields = { outcome: 'unauthenticated', source: 'shop', tenant: 'acme', reason: 'signature_mismatch' };
    const line = (tenantName: string) =>
      printed(JSON.stringify({ message: 'delivery rejected', ...fields, tenantName }));

    expect(line('acme')).toBe('receive  unauthenticated  shop/acme  signature_mismatch');
    expect(line('Acme')).toContain('the URL has the name Acme');
  });

  it('explains that an in-progress event is not a failure', () => {
    const line = printed('{"message":"event outcome","outcome":"in-progress","source":"s"}');

    expect(line).toBe('receive  in-progress  s\n    another attempt has this event, so the handler did not run');
  });

  it('shows when a delivery was signed with a previous secret', () => {
    const line = (secretIndex: number) =>
      printed(JSON.stringify({ message: 'event outcome', outcome: 'processed', secretIndex }));

    expect(line(1)).toContain('signed with a previous secret');
    expect(line(0)).not.toContain('secret');
  });

  it('includes the error of a failed outcome', () => {
    const line = printed(
      '{"message":"event outcome","outcome":"failed","source":"s","errorName":"TypeError","errorMessage":"x is not"}',
    );

    expect(line).toBe('receive  failed       s  TypeError: x is not');
  });

  it('includes the error of an event that is queued for retry', () => {
    const line = printed(
      '{"message":"event outcome","outcome":"queued","source":"s","reason":"failed","errorName":"TypeError","errorMessage":"x is not"}',
    );

    expect(line).toBe('receive  queued       s  failed: TypeError: x is not');
  });

  it.each([
    [{ outcome: 'queued', reason: 'by-choice' }, 'queued       this source or rule runs in the worker'],
    [
      { outcome: 'parked', reason: 'permanent', errorName: 'Permanent', errorMessage: 'no' },
      'parked       Permanent: no',
    ],
    [{ outcome: 'parked', reason: 'permanent', errorName: 'CommitFailed' }, 'parked       permanent: CommitFailed'],
    [{ outcome: 'failed', errorName: 'Error', errorMessage: 'one\ntwo' }, 'failed       Error: one\n    two'],
  ])('prints the reason of %j as %j', (fields, text) => {
    expect(printed(JSON.stringify({ message: 'event outcome', ...fields }))).toBe(`receive  ${text}`);
  });

  it("indents a logged object's lines, and still escapes other control characters", () => {
    const line = printed(JSON.stringify({ level: 'INFO', message: 'receipt {\n  credits: 500\r\n}\r' }));

    expect(line).toBe('receive  receipt {\n      credits: 500\n    }\\u000d');
  });

  it('shows that a dropped message was discarded', () => {
    const line = printed(
      '{"message":"message outcome","outcome":"already-parked","messageId":"m1","reason":"discarded"}',
    );

    expect(line).toMatch(/already-parked +m1 +discarded$/);
  });

  it('identifies an outbox message by its topic and ID', () => {
    const line = printed(
      '{"message":"message outcome","outcome":"failed","messageId":"stripe#evt_1#1","topic":"receipt.requested","errorName":"Error"}',
    );

    expect(line).toBe('receive  failed       receipt.requested  stripe#evt_1#1  Error');
  });

  it.each([
    [
      'an outcome',
      {
        message: 'event outcome',
        outcome: 'ignored',
        source: 's',
        eventType: '\u001b]0;x\u0007',
        eventId: 'e\u009b31m',
      },
    ],
    [
      'an error',
      { message: 'event outcome', outcome: 'failed', source: 's', errorName: 'Error', errorMessage: 'a\u001b[2Jb' },
    ],
    ['a message', { level: 'INFO', message: '\u001b[31m' }],
    ['a warning', { level: 'WARN', message: 'm', type: '\u009b31m' }],
  ])('escapes terminal control characters in %s', (_what, fields) => {
    expect(printed(JSON.stringify(fields))).not.toMatch(/\p{Cc}/u);
  });

  it('escapes terminal control characters in plain text', () => {
    expect(printed('seen \u001b[31mred')).toBe('receive  seen \\u001b[31mred');
    expect(printed('Runtime \u001b[31m', 'platform')).toBe('receive  Runtime \\u001b[31m');
  });

  it('prints an outcome as one short line even if it carries metrics', () => {
    const line = printed('{"message":"event outcome","outcome":"ignored","source":"s","_aws":{},"Received":1}');

    expect(line).toBe('receive  ignored      s');
  });

  it.each([
    ['pino', { level: 30, time: 1, pid: 2, hostname: 'h', customer: 'cus_1', msg: 'credited' }],
    ['Powertools', { level: 'INFO', message: 'credited', timestamp: 't', service: 'billing', customer: 'cus_1' }],
    ['a logger with its own outcome field', { level: 'INFO', message: 'charged', outcome: 'ok', customer: 'cus_1' }],
    ['a logger without a message', { level: 'INFO' }],
  ])('prints a line from %s in full', (_logger, fields) => {
    expect(printed(JSON.stringify(fields))).toBe(`receive  ${JSON.stringify(fields)}`);
  });

  it('prints the stack and causes of a failure on separate lines', () => {
    const error = {
      errorName: 'Error',
      errorStack: 'pay (lambda/pay.ts:3:9)\nnode_modules/oncehook/work.mjs:1:1',
      errorCauses: 'A: one\nB: two',
    };

    expect(printed(JSON.stringify({ message: 'event outcome', outcome: 'failed', ...error }))?.split('\n')).toEqual([
      'receive  failed       Error',
      '    at pay (lambda/pay.ts:3:9)',
      '    caused by A: one',
      '    caused by B: two',
    ]);
  });

  it('omits a line that contains only metrics', () => {
    expect(printed('{"_aws":{"CloudWatchMetrics":[]},"Processed":1}')).toBeUndefined();
  });

  it('prints warnings in full, and only the message of plain console lines', () => {
    const warning = '{"level":"WARN","message":"secret is stale","age":3}';

    expect(printed(warning)).toBe(`receive  ${warning}`);
    expect(printed('{"level":"INFO","message":"from a handler"}')).toBe('receive  from a handler');
    expect(printed('plain text')).toBe('receive  plain text');
    expect(printed('Task timed out after 3.00 seconds', 'platform')).toBe('receive  Task timed out after 3.00 seconds');
  });
});
