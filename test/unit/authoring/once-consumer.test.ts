import { expect, it } from 'vitest';
import { onceConsumer } from '../../../lambda/authoring/once-consumer.ts';

it.each([undefined, {}, { handle: async () => {} }])(
  'onceConsumer rejects a consumer that is not a function: %j',
  (handle) => {
    expect(() => onceConsumer(handle as never)).toThrow('takes a function');
  },
);

it.each([{ onOutcom: () => {} }, { around: true }, { onConditionFailed: 'retry' }])(
  'onceConsumer throws an error that names the invalid option in %o',
  (options) => {
    expect(() => onceConsumer(async () => {}, options as never)).toThrow(Object.keys(options)[0]);
  },
);
