import { expect, it } from 'vitest';
import { startWith } from '../../base/start-with.ts';

it.each([
  ['--port', [], '--port NEW'],
  ['--port', ['--port', '3900', '--secrets', 'my keys.json', '--port=3901'], "--secrets 'my keys.json' --port NEW"],
  ['--inspect', ['--inspect', '-c', 'stage=live'], '-c stage=live --inspect NEW'],
  ['--table', ['--table', 'users=id'], '--table users=id --table NEW'],
])('adds %s to the arguments %j', (flag, given, expected) => {
  expect(startWith(flag, 'NEW', given)).toBe(`npx oncehook start ${expected}`);
});
