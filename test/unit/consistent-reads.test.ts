import { describe, expect, it } from 'vitest';
import { INBOX } from '../../lambda/contract.ts';
import { watchConsistency } from '../support/memory-dynamodb/consistent-reads.ts';

const Key = { id: { S: 'shop#e1' } };

function make() {
  const problems: string[] = [];
  const observe = watchConsistency((problem) => void problems.push(problem));
  function read(TableName: string, options: object = {}): void {
    observe({ name: 'GetItemCommand', input: { TableName, Key, ...options } }, {});
    observe({ name: 'BatchGetItemCommand', input: { RequestItems: { [TableName]: { Keys: [Key], ...options } } } }, {});
  }
  return { problems, observe, read };
}

describe('watchConsistency', () => {
  it.each(['inbox', 'outbox', 'sequences', 'history'])('reports an eventually consistent read of %s', (table) => {
    const { problems, read } = make();

    read(table);

    expect(problems).toEqual(Array(2).fill(`the read of shop#e1 in the table ${table} needs ConsistentRead: true`));
  });

  it("accepts a consistent read, and any read of an application's table", () => {
    const { problems, read } = make();

    read('inbox', { ConsistentRead: true });
    read('accounts');

    expect(problems).toEqual([]);
  });

  it('lets a listing read only the rows that the attention index returned', () => {
    const { problems, observe } = make();
    observe({ name: 'QueryCommand', input: { TableName: 'inbox', IndexName: INBOX.attentionIndex } }, { Items: [Key] });

    for (const S of ['shop#e1', 'shop#e2'])
      observe({ name: 'GetItemCommand', input: { TableName: 'inbox', Key: { id: { S } } } }, {});

    expect(problems).toEqual([expect.stringContaining('shop#e2')]);
  });

  it.each([1, 2])('lets %i listings read a row once each, and reports the next read', (listings) => {
    const { problems, observe } = make();
    const read = () => observe({ name: 'GetItemCommand', input: { TableName: 'inbox', Key } }, {});
    const input = { TableName: 'inbox', IndexName: INBOX.attentionIndex };
    for (let n = 0; n < listings; n += 1) observe({ name: 'QueryCommand', input }, { Items: [Key] });

    for (let n = 0; n <= listings; n += 1) read();

    expect(problems).toEqual([expect.stringContaining('shop#e1')]);
  });
});
