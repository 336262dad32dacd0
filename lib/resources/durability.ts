import { RemovalPolicy } from 'aws-cdk-lib';

/**
 * What happens to things that hold data when the stack, or their place in it, is deleted: `RETAIN` keeps them whatever
 * happens to the stack, `DESTROY` leaves nothing behind.
 *
 * Where something is kept, it still goes with a first deploy that fails: it is empty then, and costs or confuses. Tables are
 * kept even then: DynamoDB itself refuses to delete a protected one, and the roll-back would fail at it.
 */
export const durabilityOf = ({ removalPolicy }: { readonly removalPolicy: RemovalPolicy }) =>
  removalPolicy === RemovalPolicy.DESTROY
    ? { removalPolicy, tables: { removalPolicy, deletionProtection: false } }
    : {
        removalPolicy: RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE,
        tables: { removalPolicy: RemovalPolicy.RETAIN, deletionProtection: true },
      };
