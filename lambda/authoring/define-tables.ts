import { UserError } from '../core/user-error.ts';

/**
 * Always throws. Without this export, a type error would invite the user to delete the call, and the next deployment
 * would remove the tables that it declared from the stack.
 *
 * @deprecated Synthesize the app, and follow the steps in the error.
 * @hidden
 */
export function defineTables<Definitions extends object>(definitions: Definitions): Record<keyof Definitions, string> {
  throw new UserError(`defineTables is not supported. Move its tables (${Object.keys(definitions).join(', ')}) into your CDK app with these steps, or a deployment replaces them with empty ones.
1. For each table's <key>, find the logical ID that contains "StorageTables<key>" among the deployed stack's resources, in the CloudFormation console. Eight hexadecimal digits follow the key.
2. Create the table before the Oncehook construct, in place of any table that the app has for that key. Give it the same sort key and key types as before, and the logical ID in quotes:
  import * as dynamodb from 'aws-cdk-lib/aws-dynamodb';
  const <key> = new dynamodb.TableV2(stack, 'Table-<key>', { partitionKey: { name: '<partition key>', type: dynamodb.AttributeType.STRING }, pointInTimeRecoverySpecification: { pointInTimeRecoveryEnabled: true } });
  (<key>.node.defaultChild as dynamodb.CfnGlobalTable).overrideLogicalId(<logical ID>);
For a table with "import", use dynamodb.TableV2.fromTableName instead.
3. Add it to the construct's tables prop. If it had actions, write <key>: { table: <key>, actions: […] }.
  tables: { <key> },
4. Replace the call of defineTables with this line. If the same module uses tables, also import it.
  export { tables } from 'oncehook';
5. Run npx cdk diff. Deploy only if it adds, removes and replaces none of these tables. If it shows that one loses its encryption key or deletion protection, set that prop too.`);
}
