import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { prepareDelivery } from '../../../../cli/send/prepare-delivery.ts';
import type { samplesOf } from '../../../../cli/send/samples-of.ts';
import { requireSignable } from '../../../../cli/send/signable-source.ts';
import { stampBody } from '../../../../cli/send/signer.ts';
import { epochMs, toEpochSeconds } from '../../../../lambda/core/time.ts';
import { linear, mailgun, mux, stripe } from '../../../../lambda/oncehook.ts';
import type { ProviderPreset } from '../../../../lambda/providers/engine/preset.ts';
import { sourceOf } from '../../../support/providers/delivery.ts';

const NOW = epochMs(1_760_000_000_000);

describe('a sample event for oncehook send', () => {
  it.each([
    ['2026-09-30.dahlia', '2026-09-30.dahlia'],
    ['2024-06-20', '2024-06-20'],
    ['endive', '2026-12-16.endive'],
    ['basil', '2025-03-31.basil'],
    ['zinnia', '2026-12-16.zinnia'],
  ])('of a Stripe source with apiVersion %s has the version %s', async (apiVersion, dated) => {
    const source = requireSignable(sourceOf(stripe({ apiVersion }), 'invoice.paid'));

    const options = { source, type: 'invoice.paid', id: undefined, file: undefined, now: NOW, uuid: 'a' };
    const { body } = await prepareDelivery(options);

    expect(JSON.parse(Buffer.from(body).toString())).toMatchObject({ api_version: dated });
  });

  it.each([
    ['Project.update', undefined, 2],
    ['Project.update', ({ id }: { id: string }) => id, 1],
    ['Issue.update', undefined, 1],
  ])("of Linear's %s names the ID that the receiver gives it (own id: %s)", async (type, id, times) => {
    const source = requireSignable({ ...sourceOf(linear()), id });

    const { eventId } = await prepareDelivery({ source, type, id: 'r-1', file: undefined, now: NOW, uuid: 'a' });

    expect(eventId).toBe(`update|${type.split('.')[0]}|r-1${`|${new Date(NOW).toISOString()}`.repeat(times)}`);
  });

  it('is found by preset name in a CommonJS bundle, as in the published package', async () => {
    const { outputFiles } = await build({
      entryPoints: ['cli/send/samples-of.ts'],
      bundle: true,
      platform: 'node',
      format: 'cjs',
      write: false,
    });
    const module: { exports: { samplesOf?: typeof samplesOf } } = { exports: {} };
    runInThisContext(`(module, require) => {${outputFiles[0]?.text}}`)(module, process.getBuiltinModule);

    expect(Object.keys((await module.exports.samplesOf?.(stripe()))?.types ?? {})).toContain('invoice.paid');
    expect((await module.exports.samplesOf?.({ ...stripe(), name: 'tide-gauge' }))?.types).toEqual({});
  });
});

describe('a body that carries its own timestamp or signature', () => {
  const prepared = ({ scheme }: ProviderPreset, text: string) => {
    const unsigned = { id: 'x', timestamp: toEpochSeconds(NOW), body: Buffer.from(text) };
    return () => JSON.parse(Buffer.from(stampBody(scheme, 'a secret of the tests', unsigned)).toString());
  };

  it('gets new values when it is signed, and keeps its other fields', () => {
    expect(prepared(linear(), '{"a":1,"webhookTimestamp":7}')()).toEqual({ a: 1, webhookTimestamp: NOW });
    expect(prepared(mailgun(), '{"a":1,"signature":{"token":"t"}}')()).toEqual({
      a: 1,
      signature: { token: 't', timestamp: '1760000000', signature: expect.stringMatching(/^[0-9a-f]{64}$/) },
    });
  });

  it('is sent from a file with a note that its timestamp and signature were replaced', async () => {
    const notesOf = async (provider: ProviderPreset, type: string) => {
      const source = requireSignable(sourceOf(provider, type));
      const file = Buffer.from(
        '{"action":"update","type":"Issue","id":"e1","data":{"id":"1","updatedAt":"2025-10-09"}}',
      );
      return (await prepareDelivery({ source, type, id: undefined, file, now: NOW, uuid: 'u' })).notes;
    };

    expect(await notesOf(linear(), 'Issue.update')).toEqual(['The timestamp and signature in the body are replaced.']);
    expect(await notesOf(mux(), 'Issue')).toEqual([]);
  });

  it('is rejected if it lacks the structure to hold them', () => {
    expect(prepared(linear(), '[]')).toThrow('The body must be a JSON object');
    expect(prepared(mailgun(), '{}')).toThrow('Cannot sign the body: this scheme signs the field signature.token');
  });
});
