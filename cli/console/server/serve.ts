import { once } from 'node:events';
import { chooseDeploymentTarget, type DeploymentTarget, describeRemote } from '../../aws/deployment-target.ts';
import type { Context } from '../../toolkit/context.ts';
import { openAndAnnounce, resolveTarget, type TargetOptions } from '../../toolkit/options.ts';
import { createConnect } from './connect.ts';
import { listen } from './listen.ts';
import { probeEmulator, remoteEmulator } from './remote-emulator.ts';

export interface ConsoleOptions extends TargetOptions {
  readonly port?: number;
  readonly allowWrites?: true;
}

/** Serves the console until Ctrl-C. @throws UserError if the stack or the port is unavailable. */
export async function serve(options: ConsoleOptions, context: Context): Promise<void> {
  const { stack, port = 0, allowWrites, json } = options;
  const { terminal, clock, readLocalState } = context;
  const isLocal = stack === undefined;
  const canWrite = isLocal || allowWrites === true;
  const first = await resolveTarget(options, context);
  const deployment = await openAndAnnounce(first, context);
  const current = (): DeploymentTarget =>
    isLocal ? chooseDeploymentTarget(undefined, undefined, readLocalState()) : first;
  const connect = createConnect(current, isLocal ? context.openDeployment : async () => deployment);
  await connect();

  const name =
    first.kind === 'local'
      ? 'Local emulator'
      : `${stack}${describeRemote({ region: first.session?.region ?? first.region })}`;
  const emulator = isLocal ? remoteEmulator(readLocalState) : undefined;
  const probe = isLocal ? () => probeEmulator(readLocalState()) : undefined;
  const operator = context.operatorName();
  const server = await listen({ name, connect, probe, canWrite, operator, clock, emulator }, { port });
  await context.untilInterrupted(async (interruption) => {
    terminal.print(json === true ? JSON.stringify({ url: server.url, readOnly: !canWrite }) : server.url);
    if (!canWrite) terminal.note('The console is read-only. Add --allow-writes to redrive or discard events.');
    terminal.note('Open the URL in a browser, and keep it private: it contains an access token. Press Ctrl-C to stop.');
    if (!interruption.aborted) await once(interruption, 'abort');
  });
  await server.close();
}
