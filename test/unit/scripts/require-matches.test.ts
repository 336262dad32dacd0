import { build, type Plugin } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { replaceRequired, requireMatches } from '../../../scripts/require-matches.ts';

const bundle = (setup: Plugin['setup']) =>
  build({
    stdin: { contents: "import 'node:fs';" },
    bundle: true,
    write: false,
    platform: 'node',
    logLevel: 'silent',
    plugins: [requireMatches({ name: 'replacement', setup })],
  });
const replace = () => ({ path: 'replaced', external: true });

describe('a build-time replacement', () => {
  it('applies when it matches', async () => {
    const { outputFiles } = await bundle(({ onResolve }) => onResolve({ filter: /fs$/ }, replace));

    expect(outputFiles[0]?.text).toContain('require("replaced")');
  });

  it.each<[string, Plugin['setup']]>([
    ['/renamed/', ({ onResolve }) => onResolve({ filter: /renamed/ }, replace)],
    ['/moved/', ({ onLoad }) => onLoad({ filter: /moved/ }, () => ({ contents: '' }))],
    ['/node:/', ({ onResolve }) => onResolve({ filter: /node:/ }, () => undefined)],
  ])('fails the build if the filter %s replaces nothing, even if another filter matches', async (filter, setup) => {
    const built = bundle((plugin) => {
      void setup(plugin);
      plugin.onResolve({ filter: /fs$/ }, replace);
    });

    await expect(built).rejects.toThrow(`${filter} matched no module`);
  });

  it('throws for text that does not occur', () => {
    expect(replaceRequired('a.ts', '.ts', '.mjs')).toBe('a.mjs');
    expect(() => replaceRequired('a.js', '.ts', '.mjs')).toThrow('.ts matched no text');
  });
});
