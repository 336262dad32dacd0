/** Serves the fake APIs for `npm start`. Orders 1001 and 1002 are paid, 1003 is cancelled, 1004 is a test, and 1005 is held. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { FakeShop } from '../test/fake-shop.ts';

const SECRETS = '.oncehook/secrets.json';
mkdirSync('.oncehook', { recursive: true });
if (!existsSync(SECRETS))
  writeFileSync(SECRETS, '{"shopify": "fake", "carrier": "fake", "mail": "fake"}\n', { mode: 0o600 });

// Its clock is ten minutes late, because a check leaves the latest changes to their webhooks.
const shop = new FakeShop(() => Date.now() - 600_000, console.log);
shop.place('1001', { mug: 2 });
shop.place('1002', { mug: 1, cap: 1 });
shop.place('1003', { mug: 1 }, { cancelledAt: shop.time() });
shop.place('1004', { mug: 1 }, { test: true });
shop.place('1005', { mug: 1 }, { tags: ['hold'] });

createServer(async (request, response) => {
  const { method = 'GET', url = '' } = request;
  const [headers, body] = [request.headers as Record<string, string>, (await text(request)) || null];
  const answer = await shop
    .fetch(`http://127.0.0.1${url}`, { method, headers, body })
    .catch(() => new Response(null, { status: 400 }));
  response.writeHead(answer.status).end(await answer.text());
}).listen(3910, '127.0.0.1', () => console.log('The fake shop is running.'));
