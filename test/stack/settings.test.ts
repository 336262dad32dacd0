import { describe, expect, it } from 'vitest';
import { describeSources } from '../../lambda/authoring/describe-entry.ts';
import { days, hours } from '../../lambda/core/time.ts';
import { SETTINGS } from '../../lib/config/known-settings.ts';
import { readContext, readSettings } from '../../lib/config/settings.ts';
import { aPreset, someSources } from './a-stack.ts';

const describedSources = (presets: Parameters<typeof someSources>[0]) => describeSources(someSources(presets));
const sources = describedSources({ shop: aPreset() });
const read = (context: Readonly<Record<string, unknown>>) => readSettings(context, sources);

it('a first deploy needs no setting', () => {
  expect(readContext({})).toEqual({ stage: 'dev', removalPolicy: 'destroy' });
  expect(read({}).maxAttempts).toBe(5);
});

it('settings that were read are read as themselves, so that one may set them in code too', () => {
  const settings = read({ maxAttempts: '7', tracing: 'true', deliverTo: '{"billing":{"url":"https://example.com"}}' });

  expect(settings.deliverTo).toEqual({ billing: { url: 'https://example.com' } });
  expect(read(settings)).toEqual(settings);
});

/** The minimum and maximum of each numeric setting, as docs/reference/settings.md states them. */
const limits = Object.entries(SETTINGS).flatMap(([name, { rule }]) => {
  const [, least, most] = /^a whole number from (\d+) to (\d+)/.exec(rule.allowed) ?? [];
  return least === undefined ? [] : [[name, Number(least), Number(most)] as const];
});

describe('a setting takes its smallest and its largest value and refuses the next ones', () => {
  it.each(limits)('%s, from %d to %d', (name, least, most) => {
    // The dedup window must also cover the sources' retry period.
    const smallest = name === 'dedupWindowDays' ? 3 : least;

    expect(read({ [name]: smallest })).toHaveProperty(name, smallest);
    expect(read({ [name]: most })).toHaveProperty(name, most);
    expect(() => read({ [name]: least - 1 })).toThrow(`${name} must be`);
    expect(() => read({ [name]: most + 1 })).toThrow(`${name} must be`);
  });

  it('keeps logs for the days CloudWatch knows, and for no others', () => {
    expect(read({ logRetentionDays: 90 }).logRetentionDays).toBe(90);
    expect(() => read({ logRetentionDays: 91 })).toThrow('must be one of 1, 3, 5,');
  });
});

describe('a value from the command line', () => {
  it('is a string and means its number', () => {
    expect(read({ receiveTimeoutSeconds: '3' }).receiveTimeoutSeconds).toBe(3);
  });

  it.each(['', ' 5', '5 ', '05', '5.0', '5e0', '0x5', '+5', '-5', '5s', 'NaN', '５'])('%j is no number', (given) => {
    expect(() => read({ receiveTimeoutSeconds: given })).toThrow(
      `receiveTimeoutSeconds must be a whole number from 3 to 29; it is ${JSON.stringify(given)}`,
    );
  });
});

describe('a value in cdk.json', () => {
  it.each([null, true, [5], { seconds: 5 }, 5.5])('%j is no number', (given) => {
    expect(() => read({ receiveTimeoutSeconds: given })).toThrow(`it is ${JSON.stringify(given)}`);
  });
});

describe('the stage', () => {
  it('is dev or prod, spelled exactly so', () => {
    expect(readContext({ stage: 'prod' }).stage).toBe('prod');
    expect(() => readContext({ stage: 'Prod' })).toThrow('stage must be `dev` or `prod`; it is "Prod"');
  });
});

describe('a yes or a no', () => {
  it.each([
    [true, true],
    ['true', true],
    [false, false],
    ['false', false],
  ])('may be %j', (given, meant) => {
    expect(read({ outboxFifo: given }).outboxFifo).toBe(meant);
  });

  it.each(['', 'True', 'yes', 'no', 1, 0, '1', null])('is not %j', (given) => {
    expect(() => read({ outboxFifo: given })).toThrow(
      `outboxFifo must be \`true\` or \`false\`; it is ${JSON.stringify(given)}`,
    );
  });
});

describe('the customer key', () => {
  it('is the ARN of a key', () => {
    const arn = 'arn:aws:kms:eu-central-1:111122223333:key/0d990263-018e-4e65-a703-eff731de951e';

    expect(read({ customerKeyArn: arn }).customerKeyArn).toBe(arn);
  });

  it.each(['arn:aws:kms:eu-central-1:111122223333:alias/webhooks', 'alias/webhooks', ''])('is not %j', (given) => {
    expect(() => read({ customerKeyArn: given })).toThrow('customerKeyArn must be the ARN of a KMS key');
  });
});

describe('the domain', () => {
  const certificate = 'arn:aws:acm:eu-central-1:111122223333:certificate/6f2c1a3e-58a7-4a51-9f0e-1d4c0e7a9b10';
  const withDomain = (context: Readonly<Record<string, unknown>>) =>
    read({ domainName: 'hooks.example.com', domainCertificateArn: certificate, ...context });

  it('is a host name and the certificate for it', () => {
    expect(withDomain({})).toMatchObject({ domainName: 'hooks.example.com', domainCertificateArn: certificate });
  });

  it.each(['domainName', 'domainCertificateArn'])('is refused without %s', (missing) => {
    expect(() => withDomain({ [missing]: undefined })).toThrow('set both a name and a certificate, or neither');
  });

  it('may have a part of 63 characters and be of 253, and no more', () => {
    const part = 'a'.repeat(63);
    const longest = [part, part, part, 'a'.repeat(57), 'com'].join('.');

    expect(longest).toHaveLength(253);
    expect(withDomain({ domainName: longest }).domainName).toBe(longest);
    expect(() => withDomain({ domainName: `a${longest}` })).toThrow('domainName must be a host name');
    expect(() => withDomain({ domainName: `b.${longest}` })).toThrow('domainName must be a host name');
  });

  it.each([
    'localhost',
    'Hooks.example.com',
    'https://hooks.example.com',
    'hooks.example.com/',
    'hooks.example.com.',
    '*.example.com',
    '-hooks.example.com',
    'hooks_1.example.com',
    '192.0.2.1',
    '',
    7,
  ])('is not %j', (domainName) => {
    expect(() => withDomain({ domainName })).toThrow('domainName must be a host name in lower case');
  });

  it.each(['arn:aws:iam::111122223333:server-certificate/hooks', '6f2c1a3e-58a7-4a51-9f0e-1d4c0e7a9b10', ''])(
    'has no certificate %j',
    (domainCertificateArn) => {
      expect(() => withDomain({ domainCertificateArn })).toThrow('domainCertificateArn must be the ARN of an ACM cert');
    },
  );

  it('is in the Region of the customer key, because both are in that of the stack', () => {
    const keyIn = (region: string) => `arn:aws:kms:${region}:111122223333:key/0d990263-018e-4e65-a703-eff731de951e`;

    expect(() => withDomain({ customerKeyArn: keyIn('eu-central-1') })).not.toThrow();
    expect(() => withDomain({ customerKeyArn: keyIn('us-east-1') })).toThrow(
      'domainCertificateArn is in eu-central-1 and customerKeyArn in us-east-1',
    );
  });
});

describe('the address that alarms are mailed to', () => {
  it('is one address', () => {
    expect(read({ alarmEmail: 'on-call+hooks@example.com' }).alarmEmail).toBe('on-call+hooks@example.com');
  });

  it.each(['on-call', 'on-call@localhost', 'a@example.com,b@example.com', 'A <a@example.com>', ' a@example.com', ''])(
    'is not %j',
    (given) => {
      expect(() => read({ alarmEmail: given })).toThrow('alarmEmail must be one e-mail address');
    },
  );

  it('is of 254 characters at most', () => {
    const address = (length: number) => `${'a'.repeat(length - '@example.com'.length)}@example.com`;

    expect(read({ alarmEmail: address(254) }).alarmEmail).toHaveLength(254);
    expect(() => read({ alarmEmail: address(255) })).toThrow('alarmEmail must be one e-mail address');
  });
});

describe('a misspelt setting', () => {
  it('is refused with the names there are', () => {
    expect(() => read({ recieveTimeoutSeconds: 5 })).toThrow(
      /unknown setting recieveTimeoutSeconds; the settings are dedupWindowDays, /,
    );
  });

  it('is not confused with the context keys of CDK and of others', () => {
    const context = {
      '@aws-cdk/core:x': true,
      'aws:cdk:y': 1,
      'cli-telemetry': false,
      'availability-zones:account=1': [],
    };

    expect(readContext(context)).toEqual({ stage: 'dev', removalPolicy: 'destroy' });
  });
});

describe('several mistakes', () => {
  it('are reported together, a line each', () => {
    expect(() => read({ maxAttempts: 0, joinMs: 'x', timeout: 5 })).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(/^.*timeout.*\n.*joinMs.*\n.*maxAttempts.*$/),
      }),
    );
  });
});

describe('the dedup window', () => {
  it('is 14 days while twice the longest retry horizon is no more', () => {
    const patient = describedSources({ a: aPreset({ retryHorizon: days(7) }), b: aPreset({ retryHorizon: hours(1) }) });

    expect(readSettings({}, patient).dedupWindowDays).toBe(14);
  });

  it('is otherwise twice the longest retry horizon, in whole days, rounded up', () => {
    const patient = describedSources({ a: aPreset(), b: aPreset({ retryHorizon: hours(7 * 24 + 1) }) });

    expect(readSettings({}, patient).dedupWindowDays).toBe(15);
  });

  it('may be as long as the retry horizon of every source', () => {
    expect(read({ dedupWindowDays: 3 }).dedupWindowDays).toBe(3);
  });

  it('that is shorter is refused with the source and both numbers', () => {
    expect(() => read({ dedupWindowDays: '2' })).toThrow(
      /dedupWindowDays is 2 days, but source "shop" \(patient\) may redeliver an event for 3 days/,
    );
  });

  it('that is shorter by an hour does not read as equal', () => {
    const patient = describedSources({ shop: aPreset({ retryHorizon: hours(3 * 24 + 1) }) });

    expect(() => readSettings({ dedupWindowDays: 3 }, patient)).toThrow(
      /is 3 days, .* for 3\.05 days.* Set at least 4/,
    );
  });

  it('is refused once for each source it is too short for', () => {
    const patient = describedSources({
      a: aPreset(),
      b: aPreset({ retryHorizon: days(30) }),
      c: aPreset({ retryHorizon: days(1) }),
    });

    expect(() => readSettings({ dedupWindowDays: 2 }, patient)).toThrow(
      expect.objectContaining({ message: expect.stringMatching(/^.*"a".*\n.*"b".*$/) }),
    );
  });

  it('of for ever is longer than any horizon', () => {
    expect(read({ dedupWindowDays: 'forever' }).dedupWindowDays).toBe('forever');
    expect(() => read({ dedupWindowDays: 'always' })).toThrow(
      'a whole number from 1 to 3650, or `forever`; it is "always"',
    );
  });
});
