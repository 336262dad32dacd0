import { onTestFinished } from 'vitest';
import { createGet, createPost } from '../../../lambda/adapters/http/request.ts';
import { seconds } from '../../../lambda/core/time.ts';
import { API_KEY, startProviderApi } from '../provider-api.ts';
import type { createTestSystem } from './test-system.ts';

type Stack = Pick<Awaited<ReturnType<typeof createTestSystem>>, 'deployment' | 'operate'>;

/** A mock of Stripe's API, whose endpoint is the stack's source `stripe`. */
export async function aStripeAccount({ deployment, operate }: Stack, resend: (id: string) => Promise<unknown>) {
  const api = await startProviderApi('stripe', `${deployment.webhooksUrl}/stripe`);
  onTestFinished(api.close);
  api.onResend = async ({ id }) => void (await resend(id));

  async function run(line: string) {
    const operator = operate();
    Object.assign(operator.context, {
      loadSources: deployment.sources,
      apiKey: () => API_KEY,
      openResendLog: () => new Set(),
      get: createGet(seconds(10)),
      post: createPost(seconds(10)),
    });
    const words = line.replaceAll(/npx oncehook | --stack \S+/g, '').split(' ');
    return { code: await operator.run(...words, '--api-url', api.url, '--yes'), printed: operator.printed };
  }

  return {
    /** Stripe's list of events, newest first. */
    events: api.events,
    /** Runs a `reconcile` command, and returns its exit code. */
    reconcile: async (line: string): Promise<number> => (await run(line)).code,
    /** Runs a `reconcile` command, and returns the lines that it prints. */
    report: async (line: string): Promise<readonly string[]> => (await run(line)).printed,
  };
}
