import { existsSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { prepareDelivery } from '../../../../cli/send/prepare-delivery.ts';
import { samplesOf } from '../../../../cli/send/samples-of.ts';
import { createSchemeSigner } from '../../../../cli/send/signer.ts';
import { encodeFixture } from '../../../../lambda/extensions/history/fixture.ts';
import { type AnyPreset, github, gitlab, hmac, shopify } from '../../../../lambda/oncehook.ts';
import { typesAt } from '../../../../lambda/providers/engine/read-location.ts';
import { readRequest } from '../../../../lambda/receive/request.ts';
import { buildRequest } from '../../../../packages/local/testing/delivery.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { sourceOf } from '../../../support/providers/delivery.ts';
import { factories } from '../../../support/providers/factories.ts';

const presets: readonly AnyPreset[] = [
  ...[...factories].flatMap(([name, factory]) => (name === 'hmac' ? [] : [factory()])),
  hmac({ header: 'x-signature', id: ['header:x-id', 'header:x-type'], type: 'header:x-type', redelivers: true }),
  shopify({ family: 'events' }),
  gitlab({ proof: 'secret-token' }),
];

describe.each(presets)('choosing an event ID for $name', (preset) => {
  // Use a blank name for a preset without a samples module, which skips the import. Vitest reports a missing module
  // differently from Node.js.
  const name = existsSync(`lambda/providers/samples/${preset.name}.ts`) ? preset.name : '';
  // Nothing is signed here, so any signer works, even for a preset that signs with a private key.
  const source = { ...sourceOf(preset), provider: { ...preset, name }, signer: createSchemeSigner(github().scheme) };

  it('never changes the type of a sample, a file or an export', async () => {
    const sampled = Object.keys((await samplesOf(source.provider)).types);
    const types = fc.constantFrom(...(sampled.length > 0 ? sampled : ['a']));
    const file = sampled.length > 0 ? undefined : Buffer.from('{"type":"a","event_type":"a"}');

    const property = fc.asyncProperty(types, fc.stringMatching(/^[\w/:|-]{1,30}$/), async (type, id) => {
      const options = { source, type, id: undefined, file, now: T0, uuid: '0a1b2c3d-0000-4000-8000-0123456789ab' };
      const { body, headers, types: expected } = await prepareDelivery(options);
      const fixture = {
        source: 's',
        eventId: 'old',
        type,
        receivedAt: '2026-01-01',
        headers,
        itemIndex: undefined,
        body,
      };

      for (const form of [{}, { file: body }, { file: body, fixture }]) {
        expect((await prepareDelivery({ ...options, ...form, id })).types).toEqual(expected);
      }
      // `testReceiver` can set an event ID only if the provider sends the ID in a header.
      if (!preset.id.flat().some((location) => 'header' in location)) return;
      for (const given of [body, encodeFixture(fixture)]) {
        const request = readRequest(buildRequest(source, given, { type, id }, T0), T0);
        expect(typesAt(preset, request?.headers ?? {}, JSON.parse(Buffer.from(body).toString()))).toEqual(expected);
      }
    });

    await fc.assert(property, { seed: 1, numRuns: 25 });
  });
});
