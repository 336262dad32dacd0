import { expect, it } from 'vitest';
import { decodeSource, encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { defineSources, github, linear, razorpay, stripe } from '../../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { postTo } from '../../../support/cli/an-operator.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

it.each([stripe(), github(), linear()])(
  'a probe of $name is not listed, reported or backfilled after a catch-all handler is deployed',
  async (provider) => {
    const handling = (type: string) => defineSources({ probed: { provider, on: { [type]: async () => {} } } });
    const [h, scene] = [await createTestSystem({ sources: handling('push') }), await anOperatorOfADeployment()];
    scene.secrets.overwrite(JSON.stringify({ probed: ['whsec_test-secret-1'] }));
    scene.deployment.sources = async () => handling('push');
    await scene.operate({ post: postTo(h) }).run('doctor');
    h.deployment.sources = async () => handling('*');

    await h.run('events backfill --yes');

    expect(h.queued()).toEqual([]);
    expect(await h.json('events list --type oncehook.doctor')).toMatchObject([{ status: 'ignored' }]);
    expect((await h.run('events list')).printed).toEqual([]);
    expect((await h.run('doctor --no-probes')).printed).toContainEqual(expect.stringMatching(/^ok +backfill:/));
  },
);

it.each([linear(), razorpay()])("$name is probed from the deployment's snapshot alone", async (provider) => {
  const sources = defineSources({ probed: { provider, on: { push: async () => {} } } });
  const [h, scene] = [await createTestSystem({ sources }), await anOperatorOfADeployment()];
  scene.secrets.overwrite(JSON.stringify({ probed: ['whsec_test-secret-1'] }));
  scene.deployment.sources = async () =>
    new Map([...sources].map(([name, source]) => [name, decodeSource(encodeSource(source)) ?? expect.fail()]));
  const operator = scene.operate({ post: postTo(h) });

  await operator.run('doctor');

  expect(operator.printed).toContain('ok    probe of probed, signed: 200 ignored');
});

it("an earlier release's probe of GitHub, whose type is incomplete, is not listed or backfilled", async () => {
  const h = await createTestSystem();
  await h.deliver('p1', 'oncehook');
  h.deploy('*');

  await h.run('events backfill --yes');

  expect([h.queued(), (await h.run('events list')).printed]).toEqual([[], []]);
});
