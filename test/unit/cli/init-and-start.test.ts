import { expect, it } from 'vitest';
import { anOperator } from '../../support/cli/an-operator.ts';

it('suggests init when run without a command outside a CDK app', async () => {
  const operator = anOperator({ hasApp: false });

  expect(await operator.run()).toBe(1);
  expect(operator.noted.join('\n')).toContain('init my-webhooks');
});

it('init prints the commands to run next', async () => {
  const folders: string[] = [];
  const operator = anOperator({ createProject: (folder) => void folders.push(folder) });

  await operator.run('init', 'my-webhooks');
  await operator.run('init');

  expect(folders).toEqual(['my-webhooks', '.']);
  expect(operator.printed.map((line) => line.trim())).toEqual([
    expect.any(String),
    'cd my-webhooks',
    'npm install',
    'npm start',
    expect.any(String),
    'npm install',
    'npm start',
  ]);
});

it('init prints the fake shop before the emulator for shopify-orders', async () => {
  const operator = anOperator({ createProject() {} });

  await operator.run('init', '--template', 'shopify-orders');

  expect(operator.printed.slice(1).map((line) => line.trim())).toEqual([
    'npm install',
    'npm run fake-shop',
    'In a second terminal:',
    'npm start',
  ]);
});

it('start passes every option to the emulator, including --help', async () => {
  const started: (readonly string[])[] = [];
  const operator = anOperator({ startEmulator: async (options) => void started.push(options) });

  await operator.run('start', '--port', '0', '--help');

  expect(started).toEqual([['--port', '0', '--help']]);
});

it.each([
  ['init', 'init does not accept --entry. It always creates lambda/webhooks.ts.'],
  [
    'start',
    'start does not accept --entry. It uses the entry prop of the construct. To choose a construct, use --receiver.',
  ],
])('%s rejects --entry instead of ignoring it', async (command, message) => {
  const operator = anOperator();

  expect(await operator.run(command, '--entry', 'src/hooks.ts')).toBe(1);
  expect(operator.noted).toEqual([`oncehook: ${message}`]);
});

it('init lists the templates when given an unknown one', async () => {
  const operator = anOperator();

  expect(await operator.run('init', '--template', 'github')).toBe(1);
  expect(operator.noted.join('\n')).toContain('stripe-billing, stripe-postgres, shopify-orders, github-app');
});
