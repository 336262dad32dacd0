import { ensure } from '../checklist.ts';
import { newEvent, type TestEvent } from '../provider.ts';
import type { Receiver } from '../receiver.ts';

/**
 * Sends one gzipped JSON body. The local emulator assumes that `Content-Encoding` makes an HTTP API pass a body as
 * base64, which AWS does not document. As text, the body loses bytes, and its signature fails. Either result passes.
 */
export async function checkCompression({
  provider,
  waits,
  url,
  expectBalance,
}: Pick<Receiver, 'provider' | 'waits' | 'url' | 'expectBalance'>): Promise<string> {
  const event: TestEvent = { ...newEvent('credit', 'compressed'), isGzipped: true };
  const { status, outcome } = await waits.forEffect(async () => {
    const reply = await provider.post(url('inline'), event);
    ensure(reply.status < 500 && ![404, 429].includes(reply.status), `A delivery got ${reply.status}.`);
    return reply;
  });
  if (status >= 300) {
    const cause = outcome === 'unauthenticated' ? ', so its bytes did not arrive unchanged' : '';
    return `A gzipped JSON body was NOT accepted. It got ${status} (${outcome ?? 'from API Gateway'})${cause}. Do not let a provider compress its deliveries.`;
  }
  await expectBalance(event.account, event.amount);
  return 'A gzipped JSON body arrived unchanged, and was applied once.';
}
