import { UserError } from '../../../lambda/core/user-error.ts';
import { valueAt } from '../../../lambda/providers/engine/read-location.ts';
import type { LocalState } from '../../base/local-state.ts';
import type { Emulator } from './app.ts';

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
      throw new UserError(
        'The local emulator is not responding. Run npx oncehook start, with the same options as before, such as --data.',
      );
    }
    const text = await response.text();
    if (!response.ok) throw new UserError(text);
    return JSON.parse(text);
  }
  return {
    state: () => call('state.json'),
    send: (sample) => call('api/send', { method: 'POST', body: JSON.stringify(sample) }),
  };
}
