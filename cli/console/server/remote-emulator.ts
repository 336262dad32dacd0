import { valueAt } from '../../../lambda/core/unknown-value.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { emulatorNotResponding } from '../../aws/explain-error.ts';
import type { LocalState } from '../../base/local-state.ts';
import type { Emulator } from './app.ts';

/** Shorter than the timeout of the SDK's clients, so that the session reports a hang before other requests fail. */
const PROBE_TIMEOUT_MS = 4000;

/** @throws UserError unless the emulator's process responds. Any status will do, so the request has no credentials. */
export async function probeEmulator(state: LocalState | undefined): Promise<void> {
  try {
    await fetch(String(state?.endpoints['dynamodb']), {
      method: 'HEAD',
      signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
    });
  } catch {
    throw emulatorNotResponding();
  }
}

/** Reaches an emulator in another process through its own console. Returns `undefined` if it runs with `--no-console`. */
export function remoteEmulator(readState: () => LocalState | undefined): Emulator | undefined {
  const consoleUrl = (): unknown => valueAt(readState(), ['consoleUrl']);
  if (consoleUrl() === undefined) return undefined;

  async function call<Result>(path: string, init: RequestInit = {}): Promise<Result> {
    let response: Response;
    try {
      const url = new URL(path, String(consoleUrl()));
      response = await fetch(url, { ...init, headers: { origin: url.origin } });
    } catch {
      throw emulatorNotResponding();
    }
    const text = await response.text();
    if (!response.ok) throw new UserError(text);
    return JSON.parse(text);
  }
  return {
    state: () => call('state.json'),
    duplicates: ({ source, eventId }) => call(`api/duplicates?${new URLSearchParams({ source, eventId })}`),
    send: (sample) => call('api/send', { method: 'POST', body: JSON.stringify(sample) }),
  };
}
