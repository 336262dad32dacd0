import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';

/** Temporary role credentials, like those that Lambda gives an instance. */
export interface SessionCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
}

/** A function instance in its role as a client of AWS services. */
export interface Caller {
  readonly functionKey: string;
  readonly instanceId: string;
  /** Unique to this instance, so that the gateway can identify the sender of a call. */
  readonly credentials: SessionCredentials;
  readonly pid: number | undefined;
  /** The current or most recent invocation. Background calls are attributed to it. */
  readonly invocationId: string | undefined;
  /** Records the instance's process once it has started. */
  runsIn(child: ChildProcess): void;
  /** Records the start of an invocation. */
  begins(invocationId: string): void;
  /** Sends SIGKILL, and returns whether the process was still running. */
  kill(): boolean;
}

/** A registry of all current and past instances. */
export interface Callers {
  admit(instance: { readonly functionKey: string; readonly instanceId: string }): Caller;
  find(accessKeyId: string, sessionToken: string): Caller | undefined;
}

/**
 * Credentials stay valid after their instance exits, so a call sent just before a kill is still attributed and applied,
 * as in AWS.
 */
export function createCallers(): Callers {
  const byAccessKey = new Map<string, Caller>();

  return {
    admit(instance) {
      const credentials = generateSessionCredentials();
      let child: ChildProcess | undefined;
      let pid: number | undefined;
      let invocationId: string | undefined;
      const caller: Caller = {
        functionKey: instance.functionKey,
        instanceId: instance.instanceId,
        credentials,
        get pid() {
          return pid;
        },
        get invocationId() {
          return invocationId;
        },
        runsIn(started) {
          child = started;
          pid = started.pid;
          started.once('exit', () => {
            child = undefined;
          });
        },
        begins(id) {
          invocationId = id;
        },
        kill: () => child?.kill('SIGKILL') === true,
      };
      byAccessKey.set(credentials.accessKeyId, caller);
      return caller;
    },
    find(accessKeyId, sessionToken) {
      const caller = byAccessKey.get(accessKeyId);
      return caller?.credentials.sessionToken === sessionToken ? caller : undefined;
    },
  };
}

// Letters and digits only: DynamoDB Local refuses any other access key.
const generateSessionCredentials = (): SessionCredentials => ({
  accessKeyId: `LOCAL${randomBytes(8).toString('hex').toUpperCase()}`,
  secretAccessKey: randomBytes(20).toString('hex'),
  sessionToken: randomBytes(20).toString('hex'),
});
