import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Stage } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { UserError } from '../lambda/core/user-error.ts';
import { bundleFunctions } from './bundling/bundle.ts';
import type { BundledFunctions } from './bundling/job.ts';
import { checkProps } from './config/validate-props.ts';
import { Receiver, type ReceiverOptions } from './receiver.ts';

export interface OncehookProps extends ReceiverOptions {
  /**
   * The module of your sources: it exports `sources`, made by `defineSources(…)`, and `consumer`, made by
   * `onceConsumer(…)`, if the messages of your handlers have one. A relative path counts from the folder in which the app
   * runs. Importing it must have no effect.
   */
  readonly entry: string;
}

/**
 * A webhook receiver in your stack, which applies each event once.
 *
 * @example
 * const hooks = new Oncehook(this, 'Webhooks', {
 *   entry: 'lambda/webhooks.ts',
 *   tables: { orders: this.orders },
 *   secrets: { mail: this.mailKey },
 * });
 * bucket.grantRead(hooks);
 *
 * @throws UserError with a line for everything that is wrong with the props.
 */
export class Oncehook extends Receiver {
  constructor(scope: Construct, id: string, props: OncehookProps) {
    super(scope, id, { ...props, ...makeFunctions(scope, id, props) });
  }
}

/** @throws UserError with what is wrong with the entry, and with all the other props. */
function makeFunctions(scope: Construct, id: string, { entry, ...options }: OncehookProps): BundledFunctions {
  try {
    if (typeof entry !== 'string') throw new UserError('entry is missing: the module that exports `sources`');
    if (!existsSync(RUNTIME)) throw new UserError(`there is no ${RUNTIME}: npm run build`);
    return bundleFunctions({ entry, runtime: RUNTIME, outdir: outdirOf(scope, id) });
  } catch (error) {
    if (error instanceof UserError) {
      checkProps(scope, { ...options, entry, declarations: { sources: [], consumer: false } }, [error.message]);
    }
    throw error;
  }
}

/** What runs in Lambda but for the user's module. The package has it; in this repository each synth builds it first. */
const RUNTIME = join(import.meta.dirname, '../dist/runtime');

/** In the folder of the synth, where the functions stay for whoever runs them from there. */
function outdirOf(scope: Construct, id: string): string {
  const name = createHash('sha256').update(`${scope.node.path}/${id}`).digest('hex').slice(0, 8);
  return join(Stage.of(scope)?.outdir ?? 'cdk.out', `oncehook.${name}`);
}
