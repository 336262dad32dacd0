import { expect, it } from 'vitest';
import { onceConsumer } from '../../../lambda/authoring/once-consumer.ts';

it.each([undefined, {}, { handle: async () => {} }])('rejects a consumer that is not a function: %j', (handle) => {
  expect(() => onceConsumer(handle as never)).toThrow('takes a function');
});

it.each([{ onOutcom: () => {} }, { around: true }, { onConditionFailed: 'retry' }])(
  'names an invalid option: %o',
  (options) => {
    expect(() => onceConsumer(async () => {}, options as never)).toThrow(Object.keys(options)[0]);
  },
);
