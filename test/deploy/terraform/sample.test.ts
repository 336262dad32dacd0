/** Runs the Terraform sample of docs/guides/terraform-and-sam.md with OpenTofu, against MiniStack. */
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { aFolder } from '../../stack/a-folder.ts';
import { type DeployTarget, startEmulator } from '../deploy-target.ts';
import {
  BUCKET,
  type BuiltPackage,
  buildPackage,
  openAccount,
  sampleOf,
  succeed,
  unpack,
} from '../packaged-project.ts';

const NO_TOOLS = `This test needs OpenTofu and its AWS provider from conda-forge. Run:
  micromamba create -y -p ~/tofu -c conda-forge opentofu terraform-provider-aws
  PATH=~/tofu/bin:$PATH npm run test:terraform`;

/** The provider is installed beside the program, so the test downloads nothing. @throws if either is missing. */
function findPlugins(): string {
  const programs = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'tofu'));
  const program = programs.find((file) => existsSync(file));
  const plugins = program === undefined ? undefined : join(dirname(realpathSync(program)), '../plugins');
  if (plugins === undefined || !existsSync(join(plugins, PROVIDER))) throw new Error(NO_TOOLS);
  return plugins;
}

const PROVIDER = 'registry.terraform.io/hashicorp/aws';
const plugins = findPlugins();
const folder = aFolder();
let place: DeployTarget;
let account: Awaited<ReturnType<typeof openAccount>>;
let first: BuiltPackage;

const tofu = (args: string, env: NodeJS.ProcessEnv = {}) =>
  succeed(`tofu ${args} -no-color`, folder, {
    ...place.environment,
    HOME: folder,
    CHECKPOINT_DISABLE: '1',
    TF_INPUT: '0',
    TF_VAR_stack: 'Webhooks',
    TF_VAR_asset_bucket: BUCKET,
    ...env,
  });

function apply(built: BuiltPackage): Promise<string> {
  unpack(built, join(folder, 'package'));
  return tofu('apply -auto-approve');
}

beforeAll(async () => {
  place = await startEmulator();
  account = await openAccount(place);
  first = await buildPackage(1);
  writeFileSync(join(folder, 'main.tf'), sampleOf('hcl'));
  // The provider takes the emulator's endpoint and certificate from the environment.
  writeFileSync(
    join(folder, 'provider.tf'),
    `terraform {
      required_providers {
        aws = { source = "${PROVIDER}" }
      }
    }
    provider "aws" {
      skip_credentials_validation = true
      skip_metadata_api_check     = true
      skip_requesting_account_id  = true
    }`,
  );
  await tofu(`init -plugin-dir=${plugins}`);
});
afterAll(() => place.close());

it('deploys a package, upgrades it and rolls it back, and recognizes duplicates throughout', async () => {
  await account.expectUpgradeAndRollback([first, await buildPackage(100), first], apply);

  expect(await tofu('output -raw stripe_url')).toMatch(/\/webhooks\/stripe$/);
  expect(await apply(first)).toContain('No changes.');
});

it("uses the domain of the Region's partition in the template's URL", async () => {
  unpack(first, join(folder, 'package'));

  const plan = await tofu('plan -state=empty.tfstate', { AWS_REGION: 'cn-north-1' });

  expect(plan).toContain(`"https://s3.cn-north-1.amazonaws.com.cn/${BUCKET}/${first.manifest.template}"`);
});

it("refuses another stage's package", async () => {
  const manifest = Buffer.from(JSON.stringify({ ...first.manifest, stack: 'Webhooks-live' }));

  await expect(apply({ ...first, files: { ...first.files, 'manifest.json': manifest } })).rejects.toThrow(
    'The package is for Webhooks-live. Build it again for Webhooks.',
  );
});

it('tries a package again after CloudFormation has rolled its update back', async () => {
  const template = JSON.parse(String(first.files[first.manifest.template]));
  // The update fails, because only one bus can have the name.
  const bus = { Type: 'AWS::Events::EventBus', Properties: { Name: 'taken' } };
  Object.assign(template.Resources, { FirstBus: bus, SecondBus: bus });
  const manifest = { ...first.manifest, template: 'failing.template.json' };
  const files = {
    [manifest.template]: Buffer.from(JSON.stringify(template)),
    'manifest.json': Buffer.from(JSON.stringify(manifest)),
  };
  const failing = { manifest, files: { ...first.files, ...files } };
  await account.upload(failing);
  await expect(apply(failing)).rejects.toThrow('UPDATE_ROLLBACK_COMPLETE');

  await expect(apply(failing)).rejects.toThrow('UPDATE_ROLLBACK_COMPLETE');
});
