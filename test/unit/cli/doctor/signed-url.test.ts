/** Some providers sign the URL. The template's snapshot, the local code and the function can each have a different one. */
import { describe, expect, it } from 'vitest';
import type { Finding } from '../../../../cli/doctor/check.ts';
import { publicUrl as FALLBACK } from '../../../../cli/init/provider/lambda/public-urls.ts';
import { decodeSource, encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import type { Post } from '../../../../lambda/core/http.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';
import { type AnyPreset, defineSources, hubspot, square, twilio } from '../../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { aResponse, postTo } from '../../../support/cli/an-operator.ts';
import { createReceiver } from '../../../support/receiver.ts';

const LIVE = 'https://live.example/in';
const TEST = 'https://test.example/in';
const WITH_PASSWORD = 'https://a:b@live.example/in';
const SECRETS = { shop: ['ab'.repeat(32)] };

/** The `publicUrl` in each place. Without `local`, the application cannot be loaded. */
interface Urls {
  readonly snapshot: string;
  readonly local?: string;
  readonly running: string;
}

async function aStack(provider: AnyPreset, type: string, { snapshot, local, running }: Urls) {
  const applied: string[] = [];
  const withUrl = (publicUrl: string) =>
    defineSources({ shop: { provider, publicUrl, on: { [type]: async ({ id }) => void applied.push(id) } } });
  const scene = await anOperatorOfADeployment();
  const snapshots = new Map([...withUrl(snapshot)].map(([name, each]) => [name, decodeSource(encodeSource(each))]));
  Object.assign(scene.deployment, { sourceNames: ['shop'], sources: async () => snapshots });
  scene.secrets.overwrite(JSON.stringify(SECRETS));
  const receiver = await createReceiver(withUrl(running), SECRETS, 10_000);
  const loadSources = async () =>
    local === undefined ? Promise.reject(new UserError('No application.')) : withUrl(local);

  /** Runs `doctor --probe`. `alter` can replace the response to the nth request for the handler. */
  async function doctor(alter: (n: number) => Awaited<ReturnType<Post>> | undefined = () => undefined) {
    let requests = 0;
    const post: Post = async (request) => {
      const response = await postTo(receiver)(request);
      const isForHandler = operator.printed.some((line) => line.includes('probe of shop, signed'));
      return (isForHandler ? alter(++requests) : undefined) ?? response;
    };
    const operator = scene.operate({ loadSources, post });
    const code = await operator.run('doctor', '--json', '--probe', 'shop', '--probe-type', type);
    await receiver.workAll();
    const findings: Finding[] = operator.printed.map((line) => JSON.parse(line));
    const verdicts = findings.flatMap(({ check, verdict }) => (/^probe of shop(?! with)/.test(check) ? verdict : []));
    return { code, verdicts, requests, applied: applied.length };
  }
  return { doctor };
}

describe.each([
  ['Twilio', twilio(), 'message.received'],
  ['Square', square(), 'payment.updated'],
  ['HubSpot', hubspot(), 'contact.creation'],
])("doctor's probes for %s", (_name, provider, type) => {
  const WITH_TOKEN = { snapshot: FALLBACK, local: LIVE, running: LIVE };

  it.each([
    ["the deployed URL, although the local code has the test stage's", { snapshot: LIVE, local: TEST }, LIVE, 2],
    ['the local URL, if the snapshot has the fallback of a CDK token', WITH_TOKEN, LIVE, 3],
    [
      'the local URL, if the snapshot omits it for its password',
      { snapshot: WITH_PASSWORD, local: WITH_PASSWORD },
      WITH_PASSWORD,
      2,
    ],
  ])('sign %s', async (_what, urls, running, requests) => {
    const { doctor } = await aStack(provider, type, { ...urls, running });

    expect(await doctor()).toEqual({ code: 0, verdicts: ['ok', 'ok', 'ok'], requests, applied: 1 });
  });

  it.each([
    ['both URLs are wrong', TEST, 2],
    ['the same URL is wrong in both places, and try it once', FALLBACK, 1],
  ])('fail if %s', async (_what, local, requests) => {
    const { doctor } = await aStack(provider, type, { snapshot: FALLBACK, local, running: LIVE });

    expect(await doctor()).toEqual({ code: 1, verdicts: ['fail', 'fail'], requests, applied: 0 });
  });

  it.each([
    ['400', aResponse(400, 'malformed')],
    ['403', aResponse(403)],
    ['500', aResponse(500)],
    ['503', aResponse(503, 'in-progress')],
    ['no response', { kind: 'unreachable', reason: 'timed out' } as const],
  ])('send nothing more to the handler after %s', async (_what, response) => {
    const { doctor } = await aStack(provider, type, { snapshot: LIVE, local: TEST, running: LIVE });

    expect(await doctor(() => response)).toEqual({ code: 1, verdicts: ['ok', 'fail'], requests: 1, applied: 1 });
  });

  it('send nothing more to the handler if only the copy gets 401', async () => {
    const { doctor } = await aStack(provider, type, { snapshot: LIVE, local: TEST, running: LIVE });

    const result = await doctor((n) => (n === 2 ? aResponse(401, 'unauthenticated') : undefined));

    expect(result).toEqual({ code: 1, verdicts: ['ok', 'ok', 'fail'], requests: 2, applied: 1 });
  });
});

it('doctor reports the 401 if the application cannot be loaded for its URL', async () => {
  const { doctor } = await aStack(square(), 'payment.updated', { snapshot: FALLBACK, running: LIVE });

  expect(await doctor()).toEqual({ code: 1, verdicts: ['fail', 'fail'], requests: 1, applied: 0 });
});

it("doctor warns if a generated project's URL was never deployed, although the probe is accepted", async () => {
  const { doctor } = await aStack(twilio(), 'message.received', { snapshot: FALLBACK, local: TEST, running: FALLBACK });

  expect(await doctor()).toMatchObject({ code: 0, verdicts: ['warn', 'ok', 'ok'] });
});
