import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

/** What came of some events, in processor milliseconds of the side's process. */
export interface Ran {
  /** Loading the function; next to nothing but for the first events. */
  readonly loadMs: number;
  readonly cpuMs: number;
}

/** As API Gateway takes it, or SQS. */
interface Answer {
  readonly statusCode?: number;
  readonly batchItemFailures?: readonly object[];
}

/** A function in a process of its own. */
export interface Side {
  /** One after another. @throws Error when one was not answered with success, which would cost something else. */
  run(events: readonly object[]): Promise<Ran>;
  /** Bytes that it logged since the last call. */
  takeLogBytes(): number;
  end(): Promise<void>;
}

/** What is needed to start a side, again and again where cold starts are measured. */
export interface Program {
  /** The module that exports `handler`. */
  readonly file: string;
  readonly env: Readonly<Record<string, string>>;
}

const PROCESS = fileURLToPath(new URL('side-process.mjs', import.meta.url));

export function startSide({ file, env }: Program): Side {
  const child = fork(PROCESS, [file], { env, execArgv: [], stdio: ['ignore', 'pipe', 'inherit', 'ipc'] });
  let logged = 0;
  child.stdout?.on('data', (bytes: Buffer) => {
    logged += bytes.length;
  });
  const ended = once(child, 'exit');
  const died = ended.then(() => {
    throw new Error(`${file} ended`);
  });
  died.catch(() => {});
  return {
    async run(events) {
      const answered = once(child, 'message');
      child.send({ events });
      const [message] = await Promise.race([answered, died]);
      const { answers, ...ran }: Ran & { readonly answers: readonly Answer[] } = message;
      const failed = answers.find(
        ({ statusCode = 200, batchItemFailures = [] }) => statusCode !== 200 || batchItemFailures.length > 0,
      );
      if (failed !== undefined) throw new Error(`${file} answered ${JSON.stringify(failed)}`);
      return ran;
    },
    takeLogBytes() {
      const taken = logged;
      logged = 0;
      return taken;
    },
    async end() {
      child.kill();
      await ended;
    },
  };
}
