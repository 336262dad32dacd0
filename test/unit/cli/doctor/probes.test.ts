import { beforeEach, describe, expect, it } from 'vitest';
import type { Finding } from '../../../../cli/doctor/check.ts';
import type { Post } from '../../../../lambda/core/http.ts';
import {
  adyen,
  defineSources,
  github,
  gitlab,
  hmacScheme,
  microsoftGraph,
  postmark,
  sslcommerz,
  stripe,
  twilio,
} from '../../../../lambda/oncehook.ts';
import type { CodeScheme } from '../../../../lambda/providers/engine/code-scheme.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { aResponse, postTo } from '../../../support/cli/an-operator.ts';
import { aCustomPreset, MERCADO_PAGO, TOKEN } from '../../../support/providers/a-custom-preset.ts';
import { createReceiver, type Receiver } from '../../../support/receiver.ts';
import { sources } from '../../../support/three-sources.ts';
import { runDoctor, type Scene } from './a-doctor.ts';

let scene: Scene;
let receiver: Receiver;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
  receiver = await createReceiver(sources, JSON.parse(scene.secrets.value ?? ''), 10_000);
});

/** Routes requests for the API's URL to a real in-process receiver. */
const post: Post = (request) => postTo(receiver)(request);

const doctor = (args: readonly string[] = [], how: { post?: Post } = { post }) => runDoctor(scene, args, how);

describe('doctor', () => {
  it('probes an unknown source, and each source with a wrong and a valid signature', async () => {
    const { findings } = await doctor();

    expect(
      findings.filter(({ check }) => check.startsWith('probe')).map(({ check, detail }) => [check, detail]),
    ).toEqual([
      ['probe of an unknown source', '404'],
      ['probe of stripe with a wrong signature', '401 unauthenticated'],
      ['probe of stripe, signed', '200 ignored'],
      ['probe of github with a wrong signature', '401 unauthenticated'],
      ['probe of github, signed', '200 ignored'],
      ['probe of bazaar with a wrong signature', '401 unauthenticated'],
      ['probe of bazaar, signed', '200 ignored'],
    ]);
  });

  it('sends one event twice to a handler with --probe, and expects processed, then duplicate', async () => {
    const { code, findings } = await doctor(['--probe', 'stripe', '--probe-type', 'invoice.paid']);

    expect(code).toBe(0);
    expect(findings.slice(-2).map(({ detail }) => detail)).toEqual(['200 processed', '200 duplicate']);
    expect(await receiver.stage.items('inbox')).toHaveLength(1);
  });

  it('never sends a signed probe to a catch-all handler', async () => {
    const catchAll = defineSources({ stripe: { provider: stripe(), on: { '*': async () => {} } } });
    receiver = await createReceiver(catchAll, JSON.parse(scene.secrets.value ?? ''));
    scene.deployment.sources = async () => catchAll;

    const { code, of } = await doctor();

    expect([code, of('probe of stripe with a wrong signature')?.verdict]).toEqual([0, 'ok']);
    expect(await receiver.stage.items('inbox')).toEqual([]);
  });

  it('reports that no source ignores every event', async () => {
    const { of } = await doctor(['--no-probes']);

    expect(of('ignored events')?.detail).toBe('no sign of a source that ignores every event in the last 7 days');
  });

  it('sends nothing with --no-probes', async () => {
    const { code, findings } = await doctor(['--no-probes'], {});

    expect(code).toBe(0);
    expect(findings.filter(({ check }) => check.startsWith('probe'))).toEqual([]);
  });

  it.each([
    ['--probe without --probe-type', ['--probe', 'stripe']],
    ['--probe-type without --probe', ['--probe-type', 'invoice.paid']],
    ['--probe with --no-probes', ['--probe', 'stripe', '--probe-type', 'invoice.paid', '--no-probes']],
    ['an unknown source', ['--probe', 'gitlab', '--probe-type', 'push']],
  ])('rejects %s', async (_what, args) => {
    expect(await doctor(args, {})).toMatchObject({ code: 1, findings: [] });
  });

  it.each([
    [502, undefined, true],
    [503, 'store-unavailable', true],
    [503, 'no-secret', true],
    [503, 'in-progress', false],
    [403, undefined, false],
  ])('advises --deep after a probe gets %i %s: %s', async (status, outcome, isAdvised) => {
    const args = ['--probe', 'stripe', '--probe-type', 'invoice.paid'];
    const { not } = await doctor(args, { post: async () => aResponse(status, outcome) });

    const advised = not('ok').map(({ detail }) =>
      detail.endsWith(': npx oncehook doctor --deep --stack Oncehook-test'),
    );
    expect(advised).toEqual(Array(8).fill(isAdvised));
  });

  it('fails if the response is not from Oncehook, or if there is no response', async () => {
    const stranger = await doctor([], { post: async () => aResponse(200) });
    const nobody = await doctor([], {
      post: async () => ({ kind: 'unreachable', reason: 'api.example.test is away' }),
    });

    expect([stranger.code, stranger.of('probe of an unknown source')?.detail]).toEqual([1, 'got 200, expected 404']);
    expect([nobody.code, nobody.of('probe of an unknown source')?.detail]).toEqual([1, 'api.example.test is away']);
  });

  it('fails if the receiver uses a different secret than the stored one', async () => {
    receiver.secretText = JSON.stringify({ ...JSON.parse(scene.secrets.value ?? ''), stripe: ['whsec_another_one_0'] });

    const { code, of } = await doctor();

    expect(code).toBe(1);
    expect(of('probe of stripe, signed')).toMatchObject({
      verdict: 'fail',
      detail: 'got 401 unauthenticated, expected 200 ignored or 400 malformed',
    });
  });
});

const CODE: Omit<CodeScheme, 'secret'> = {
  kind: 'code',
  requires: [],
  verify: () => ({ kind: 'rejected', reason: 'signature_mismatch' }),
};

describe('a signed doctor probe', () => {
  it('is skipped if a handler would receive it, or if the CLI cannot sign for the provider', async () => {
    const provider = stripe();
    const { scheme } = github();
    const others = defineSources({
      taken: { provider, on: { 'oncehook.doctor': async () => {} } },
      unsignable: {
        provider: { ...provider, scheme: { ...CODE, secret: scheme.secret } },
        on: { 'invoice.paid': async () => {} },
      },
    });
    scene.secrets.overwrite(
      JSON.stringify({ taken: ['whsec_0123456789abcdef'], unsignable: ['a secret, long enough'] }),
    );
    const sent: string[] = [];
    const operator = scene.operate({
      loadSources: async () => others,
      post: async ({ url }) => {
        sent.push(url);
        return url.endsWith('/taken') ? aResponse(401, 'unauthenticated') : aResponse(404, 'unknown-source');
      },
    });

    const code = await operator.run('doctor');

    expect(code).toBe(0);
    expect(sent.map((url) => url.split('/').at(-1))).toEqual(['oncehook-doctor-probe', 'taken']);
    expect(operator.printed.slice(-2)).toEqual([
      expect.stringMatching(/^skip {2}probe of taken, signed: /),
      expect.stringMatching(/^skip {2}probe of unsignable: /),
    ]);
  });
});

describe('a doctor probe with a valid signature', () => {
  it('is skipped for a source that parks unhandled events', async () => {
    const keeping = defineSources({
      stripe: { provider: stripe(), on: { 'invoice.paid': async () => {} }, unhandled: 'park' },
    });
    receiver = await createReceiver(keeping, JSON.parse(scene.secrets.value ?? ''));
    const operator = scene.operate({ loadSources: async () => keeping, post });

    await operator.run('doctor');

    expect(operator.printed.slice(-2)).toEqual([
      'ok    probe of stripe with a wrong signature: 401 unauthenticated',
      'skip  probe of stripe, signed: the source would handle or park the probe. Send a test event from the provider instead.',
    ]);
    expect([receiver.queued(), receiver.parked()]).toEqual([[], []]);
  });
});

describe('doctor, with custom presets', () => {
  it('reports each one that cannot be probed, and probes the later sources', async () => {
    const on = { paid: async () => {} };
    const custom = defineSources({
      unusable: { provider: aCustomPreset({ scheme: hmacScheme({ header: 'x-s', signed: ['id', 'body'] }) }), on },
      throwing: { provider: aCustomPreset({ id: [{ derive: (body) => Object(body).data.id }] }), on },
      mercado: { provider: aCustomPreset({ scheme: MERCADO_PAGO }), on },
      token: { provider: aCustomPreset({ scheme: TOKEN }), on },
    });
    const secrets = Object.fromEntries([...custom.keys()].map((name) => [name, ['ab'.repeat(32)]]));
    scene.secrets.overwrite(JSON.stringify(secrets));
    receiver = await createReceiver(custom, secrets);
    const operator = scene.operate({ loadSources: async () => custom, post });

    await operator.run('doctor');

    expect(operator.printed.slice(-6)).toEqual([
      expect.stringMatching(/^fail {2}probe of unusable: .*no idHeader/),
      expect.stringMatching(/^fail {2}probe of throwing: .*reading 'id'/),
      'ok    probe of mercado with a wrong signature: 401 unauthenticated',
      'ok    probe of mercado, signed: 200 ignored',
      'ok    probe of token with a wrong signature: 401 unauthenticated',
      'ok    probe of token, signed: 200 ignored',
    ]);
  });
});

describe("doctor's probes", () => {
  const on = { 'a.type': async () => {} };
  const tokens = defineSources({
    gitlab: { provider: gitlab({ proof: 'secret-token' }), on },
    postmark: { provider: postmark(), on },
    graph: { provider: microsoftGraph(), on },
  });
  const codes = defineSources({
    adyen: { provider: adyen(), on },
    sslcommerz: { provider: sslcommerz(), on },
    twilio: { provider: twilio(), publicUrl: 'https://hooks.example/in', on },
  });

  it.each([
    ['send a wrong token to a provider that authenticates with a plain token', tokens],
    ['are signed correctly for a provider whose scheme is implemented in code', codes],
  ])('%s', async (_what, others) => {
    const secrets = Object.fromEntries([...others.keys()].map((name) => [name, ['ab'.repeat(32)]]));
    scene.secrets.overwrite(JSON.stringify(secrets));
    receiver = await createReceiver(others, secrets);
    const operator = scene.operate({ loadSources: async () => others, post });

    await operator.run('doctor', '--json');

    const findings: Finding[] = operator.printed.map((line) => JSON.parse(line));
    const probes = findings.filter(({ check }) => check.startsWith('probe of') && !check.includes('unknown'));
    expect(probes.map(({ verdict, detail }) => `${verdict} ${detail}`)).toEqual(
      [...others.keys()].flatMap(() => ['ok 401 unauthenticated', 'ok 200 ignored']),
    );
    expect(receiver.queued()).toEqual([]);
  });
});
