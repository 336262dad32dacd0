import type { Notice } from './follow-changes.ts';
import type { PoolSettings } from './functions/function-pool.ts';
import type { BeforeAnswer } from './functions/instance.ts';
import type { AppStackOptions } from './synth/app-stack.ts';
import type { StackSource } from './synth/stack-source.ts';
import type { TableKeys } from './template/table-specs.ts';

/** How the local emulator is run. */
export interface LocalAwsOptions {
  /** 0 picks a free one. @default 0 */
  readonly port?: number;
  /** The folder of the CDK app. @default the working directory */
  readonly directory?: string;
  /** Settings on top of `cdk.json`, as `-c key=value` gives them to CDK. */
  readonly context?: Readonly<Record<string, string>>;
  /** Path of the receiver's construct, such as `Shop/Webhooks`. @default the app's only one */
  readonly receiver?: string;
  /** Keys of the tables that the app only names, by the keys under which handlers know them. */
  readonly tables?: Readonly<Record<string, TableKeys>>;
  /** Values of secrets, by the keys under which handlers know them. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Keeps tables and secrets here between runs. @default in memory */
  readonly dataDirectory?: string;
  /** Another DynamoDB, such as a DynamoDB Local that runs already. @default the embedded one */
  readonly dynamodbEndpoint?: string;
  /** The first of three debugger ports; 0 picks free ones. @default no debugger */
  readonly inspectPort?: number;
  /** The deprecated `--sources` flag, as an absolute path. */
  readonly sourcesFile?: string;
  /** Serves the console page. @default false */
  readonly console?: boolean;
  /** Rebuilds and redeploys when the code changes. @default false */
  readonly watch?: boolean;
  /** Where to say how to reach it; `false` for nowhere. @default `.oncehook/local.json` */
  readonly stateFile?: string | false;
  /** `false` runs what is scheduled on request alone. @default true */
  readonly schedules?: boolean;
  /** Milliseconds before a stream's batch that failed comes again; doubles with each retry. @default 100 */
  readonly streamRetryMs?: number;
  readonly pool?: Partial<PoolSettings>;
  /** Where a proof run ends an instance between its work and its answer. */
  readonly beforeAnswer?: BeforeAnswer;
  /** Another stack than that of the app in {@link directory}. */
  readonly stack?: (run: Pick<AppStackOptions, 'workDirectory' | 'context' | 'guardian'>) => StackSource;
  /** Called with what people may want to know while it starts and runs. */
  readonly onNotice?: (notice: Notice) => void;
}
