import { afterEach, expect, it, vi } from 'vitest';
import { buildStartCommand, toOptions } from '../../emulator/start-command.ts';

afterEach(() => void vi.unstubAllEnvs());

function parse(...args: readonly string[]) {
  const warnings: string[] = [];
  const flags = buildStartCommand().exitOverride().parse(args, { from: 'user' });
  return { ...toOptions(flags.opts(), ({ text }) => warnings.push(text)), warnings };
}

it('ONCEHOOK_DYNAMODB selects an external DynamoDB, and --dynamodb overrides it', () => {
  vi.stubEnv('ONCEHOOK_DYNAMODB', 'variable');

  expect([parse().dynamodbEndpoint, parse('--dynamodb', 'flag').dynamodbEndpoint]).toEqual(['variable', 'flag']);
});

it('the start command watches the default secrets file, even if it does not exist yet', () => {
  expect(parse()).toMatchObject({ watch: true, secretsFile: '.oncehook/secrets.json' });
});

it("--inspect is off by default and uses Node's port unless given one", () => {
  const ports = [parse(), parse('--inspect'), parse('--inspect=0')].map(({ inspectPort }) => inspectPort);

  expect(ports).toEqual([undefined, 9229, 0]);
});
