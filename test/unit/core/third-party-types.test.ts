import type { TransactWriteCommandInput } from '@aws-sdk/lib-dynamodb';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { expectTypeOf, it } from 'vitest';
import type { StandardSchema, TransactWriteItem } from '../../../lambda/oncehook.ts';

it("work.write accepts the transaction items of the SDK's document client", () => {
  expectTypeOf<NonNullable<TransactWriteCommandInput['TransactItems']>[number]>().toExtend<TransactWriteItem>();
});

it('a rule accepts any Standard Schema', () => {
  expectTypeOf<StandardSchemaV1<unknown, { readonly id: string }>>().toExtend<
    StandardSchema<unknown, { readonly id: string }>
  >();
});
