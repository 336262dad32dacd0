/** Lists what a deployment must keep of a CDK app's stack. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Template } from 'aws-cdk-lib/assertions';

const STATEFUL = /^AWS::(DynamoDB::\w*Table|SQS::Queue|S3::Bucket|SecretsManager::Secret|ApiGatewayV2::Api)$/;

/** Properties whose change makes CloudFormation replace the resource. */
const REPLACING = ['KeySchema', 'LocalSecondaryIndexes', 'TableName', 'QueueName', 'FifoQueue', 'BucketName'];

interface App {
  readonly cwd: string;
  readonly app: string;
  readonly context?: object;
}

/** Synthesizes apps, and lists the outputs, routes, alarm names and stateful resources of each. */
export function stacksOf(apps: readonly App[]): string[][] {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-compat-'));
  try {
    const jobs = apps.map(({ cwd, app, context }, n) => {
      const configured = JSON.parse(readFileSync(join(cwd, 'cdk.json'), 'utf8')).context;
      const CDK_CONTEXT_JSON = JSON.stringify({ ...configured, ...context });
      return { cwd, app, env: { CDK_VALIDATION: 'false', CDK_OUTDIR: join(folder, String(n)), CDK_CONTEXT_JSON } };
    });
    execFileSync(process.execPath, [join(import.meta.dirname, 'run-apps.ts')], {
      input: JSON.stringify(jobs),
      stdio: 'pipe',
    });
    return jobs.map(({ env }) => linesOf(env.CDK_OUTDIR));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const stackOf = (cwd: string, app: string, context: object = {}): string[] =>
  stacksOf([{ cwd, app, context }]).flat();

function linesOf(outdir: string): string[] {
  const [file = ''] = globSync('*.template.json', { cwd: outdir });
  // `Template` throws for a dependency cycle, which synthesis does not check.
  const { Outputs, Resources } = Template.fromString(readFileSync(join(outdir, file), 'utf8')).toJSON();
  return [
    `template ${file}`,
    ...Object.keys(Outputs).map((name) => `output ${name}`),
    ...Object.keys(Resources).flatMap((id) => {
      const { Type, Properties = {}, DeletionPolicy = 'Delete' } = Resources[id];
      if (Type === 'AWS::ApiGatewayV2::Route') return `route ${Properties.RouteKey}`;
      if (Type === 'AWS::CloudWatch::Alarm') return `alarm ${JSON.stringify(Properties.AlarmName ?? id)}`;
      if (!STATEFUL.test(Type)) return [];
      const replacing = Object.fromEntries(REPLACING.map((name) => [name, Properties[name]]));
      return `${Type} ${id} ${DeletionPolicy} ${JSON.stringify(replacing)}`;
    }),
  ].map((line) => line.replaceAll('"', ''));
}
