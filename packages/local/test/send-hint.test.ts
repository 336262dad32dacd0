import { describe, expect, it } from 'vitest';
import { describeSources } from '../../../lambda/authoring/describe-entry.ts';
import { asyncScheme, defineSources, paypal, type Sources, stripe } from '../../../lambda/oncehook.ts';
import { sendHint } from '../send-hint.ts';

const on = { '*': async () => {} };
const scheme = asyncScheme({ verify: async () => ({ kind: 'verified', secretIndex: 0 }) });
const unsignable = { paypal: { provider: paypal(), on }, custom: { provider: { ...paypal(), scheme }, on } };

const hintFor = (sources: Sources): string =>
  sendHint(describeSources(sources).map((source) => ({ ...source, provider: source.provider.name })));

describe("the emulator's banner", () => {
  it('suggests a complete command for the first source that send can sign', () => {
    const sources = defineSources({ ...unsignable, billing: { provider: stripe(), on } });

    expect(hintFor(sources)).toContain('npx oncehook send billing invoice.paid --times 2');
  });

  it('says that both test deliveries are queued if the source uses queued processing', () => {
    expect(hintFor(defineSources({ billing: { provider: stripe(), process: 'queued', on } }))).toContain(
      'Both are queued',
    );
    expect(hintFor(defineSources({ billing: { provider: stripe(), on } }))).toContain('see it applied once');
  });

  it('suggests testReceiver if send cannot sign for any source', () => {
    expect(hintFor(defineSources(unsignable))).toContain('testReceiver');
  });
});
