import { describe, expect, it } from 'vitest';
import { readEnvironment, readKnown, writeEnvironment } from '../../lambda/environment.ts';
import { CONFIG } from '../support/config.ts';

const VALUES = { ...CONFIG, deliverTo: { billing: { url: 'https://billing.example.com/?key=hunter2' } } };

describe.each(['receive', 'work', 'dispatch', 'sweep', 'consume', 'deliver', 'reconcile', 'keep'] as const)(
  'the environment of the %s function',
  (name) => {
    const variables = writeEnvironment(name, VALUES);

    it('is read back as the stack wrote it', () => {
      const read = readEnvironment(name, { ...variables, AWS_REGION: 'eu-central-1' });

      expect(VALUES).toMatchObject(read);
      expect(writeEnvironment(name, read)).toEqual(variables);
    });

    it('requires every variable, and names all missing ones in one error', () => {
      const optional =
        name === 'sweep'
          ? ['ONCEHOOK_INBOX_TABLE', 'ONCEHOOK_DEDUP_WINDOW_DAYS']
          : [
              'ONCEHOOK_TABLE_accounts',
              ...(name === 'work' ? ['ONCEHOOK_PARKED_BUCKET'] : []),
              ...(name === 'consume' ? ['ONCEHOOK_SEQUENCES_TABLE'] : []),
            ];
      for (const variable of Object.keys(variables).filter((each) => !optional.includes(each))) {
        expect(() => readEnvironment(name, {})).toThrow(`${variable} must be `);
        expect(() => readEnvironment(name, { ...variables, [variable]: '' })).toThrow(`${variable} must be `);
      }
    });
  },
);

it('the sweep gets the inbox and the dedup window', () => {
  const variables = writeEnvironment('sweep', VALUES);

  expect(readEnvironment('sweep', variables)).toMatchObject({ inboxTable: 'inbox', dedupWindowDays: 14 });
});

it('a function gets only the variables that it needs', () => {
  expect(writeEnvironment('dispatch', VALUES)).toEqual({
    ONCEHOOK_METRIC_NAMESPACE: 'Oncehook/test',
    ONCEHOOK_OUTBOX_TABLE: 'outbox',
    ONCEHOOK_OUTBOX_QUEUE_URL: 'https://sqs.example/outbox',
    ONCEHOOK_OUTBOX_FIFO: 'false',
  });
});

it.each(['receive', 'work', 'consume', 'reconcile'] as const)(
  "%s, which loads the user's module, gets the variables for tables and secrets",
  (name) => {
    const variables = writeEnvironment(name, { ...VALUES, secrets: { mail: 'arn:mail' } });

    expect(variables).toMatchObject({ ONCEHOOK_TABLE_accounts: 'accounts', ONCEHOOK_SECRET_mail: 'arn:mail' });
    expect(readEnvironment(name, variables)).toMatchObject({ tables: VALUES.tables, secrets: { mail: 'arn:mail' } });
  },
);

it("the deduplication window can be 'forever'", () => {
  const variables = writeEnvironment('work', { ...VALUES, dedupWindowDays: 'forever' });

  expect(readEnvironment('work', variables).dedupWindowDays).toBe('forever');
});

it.each([
  ['ONCEHOOK_DEDUP_WINDOW_DAYS', '0', '1'],
  ['ONCEHOOK_DEDUP_WINDOW_DAYS', 'always', 'forever'],
  ['ONCEHOOK_DEDUP_WINDOW_DAYS', '1.5', '2'],
  ['ONCEHOOK_MAX_BODY_BYTES', '0', '1'],
  ['ONCEHOOK_MAX_BODY_BYTES', 'many', '1024'],
  ['ONCEHOOK_JOIN_MS', '-1', '0'],
  ['ONCEHOOK_MAX_ATTEMPTS', '0', '1'],
  ['ONCEHOOK_RETRY_AFTER_SECONDS', '1e3', '0'],
])('the environment variable %s cannot be %j, but can be %j', (variable, refused, taken) => {
  const variables = writeEnvironment('receive', VALUES);

  expect(() => readEnvironment('receive', { ...variables, [variable]: refused })).toThrow(`${variable} must be `);
  expect(() => readEnvironment('receive', { ...variables, [variable]: taken })).not.toThrow();
});

it.each(['{"billing": hunter2', '"hunter2"', 'null'])(
  'rejects targets that are not a JSON object, without quoting them: %s',
  (text) => {
    const read = () =>
      readEnvironment('deliver', { ...writeEnvironment('deliver', VALUES), ONCEHOOK_DELIVER_TO: text });

    expect(read).toThrow('ONCEHOOK_DELIVER_TO must be a JSON object');
    expect(read).not.toThrow(/hunter2/);
  },
);

it('readKnown returns only the valid Oncehook variables of an environment', () => {
  expect(readKnown({ HOME: '/', ONCEHOOK_JOIN_MS: '7', ONCEHOOK_OUTBOX_FIFO: 'yes' })).toEqual({
    joinMs: 7,
    tables: {},
    secrets: {},
  });
});
