import { describe, expect, it } from 'vitest';
import { describeSources } from '../../lambda/authoring/describe-entry.ts';
import { days, hours } from '../../lambda/core/time.ts';
import { SETTINGS } from '../../lib/config/known-settings.ts';
import { readContext, readSettings } from '../../lib/config/settings.ts';
import { aPreset, someSources } from '../support/stack/a-stack.ts';

const describedSources = (presets: Parameters<typeof someSources>[0]) => describeSources(someSources(presets));
const sources = describedSources({ shop: aPreset() });
const read = (context: Readonly<Record<string, unknown>>) => readSettings(context, sources);

it('a first deployment needs no settings', () => {
  expect(readContext({})).toEqual({ stage: 'dev', removalPolicy: 'destroy' });
  expect(read({}).joinMs).toBe(1500);
});

it('parsed settings are valid input, so they can also be set in code', () => {
  const settings = read({ maxAttempts: '7', tracing: 'true', deliverTo: '{"billing":{"url":"https://example.com"}}' });

  expect(settings.deliverTo).toEqual({ billing: { url: 'https://example.com' } });
  expect(read(settings)).toEqual(settings);
});

/** The minimum and maximum of each numeric setting, as docs/reference/settings.md states them. */
const limits = Object.entries(SETTINGS).flatMap(([name, { rule }]) => {
  const [, least, most] = /^a whole number from (\d+) to (\d+)/.exec(rule.allowed) ?? [];
  return least === undefined ? [] : [[name, Number(least), Number(most)] as const];
});

describe('numeric settings', () => {
  it.each(limits)('%s accepts %d and %d, and rejects the values just outside that range', (name, least, most) => {
    // The dedup window must also cover the sources' retry period.
    const smallest = name === 'dedupWindowDays' ? 3 : least;

    expect(read({ [name]: smallest })).toHaveProperty(name, smallest);
    expect(read({ [name]: most })).toHaveProperty(name, most);
    expect(() => read({ [name]: least - 1 })).toThrow(`${name} must be`);
    expect(() => read({ [name]: most + 1 })).toThrow(`${name} must be`);
  });

  it('logRetentionDays accepts only the values that CloudWatch supports', () => {
    expect(read({ logRetentionDays: 90 }).logRetentionDays).toBe(90);
    expect(() => read({ logRetentionDays: 91 })).toThrow('must be one of 1, 3, 5,');
  });
});

describe('a value from the command line', () => {
  it('is parsed from a string to a number', () => {
    expect(read({ receiveTimeoutSeconds: '3' }).receiveTimeoutSeconds).toBe(3);
  });

  it.each(['', ' 5', '5 ', '05', '5.0', '5e0', '0x5', '+5', '-5', '5s', 'NaN', '５'])(
    '%j is rejected as a number',
    (given) => {
      expect(() => read({ receiveTimeoutSeconds: given })).toThrow(
        `receiveTimeoutSeconds must be a whole number from 3 to 29; it is ${JSON.stringify(given)}`,
      );
    },
  );
});

describe('a value in cdk.json', () => {
  it.each([null, true, [5], { seconds: 5 }, 5.5])('%j is rejected as a number', (given) => {
    expect(() => read({ receiveTimeoutSeconds: given })).toThrow(`it is ${JSON.stringify(given)}`);
  });
});

describe('the stage', () => {
  it('must be exactly dev or prod', () => {
    expect(readContext({ stage: 'prod' }).stage).toBe('prod');
    expect(() => readContext({ stage: 'Prod' })).toThrow('stage must be `dev` or `prod`; it is "Prod"');
  });
});

describe('a boolean setting', () => {
  it.each([
    [true, true],
    ['true', true],
    [false, false],
    ['false', false],
  ])('accepts %j', (given, meant) => {
    expect(read({ outboxFifo: given }).outboxFifo).toBe(meant);
  });

  it.each(['', 'True', 'yes', 'no', 1, 0, '1', null])('rejects %j', (given) => {
    expect(() => read({ outboxFifo: given })).toThrow(
      `outboxFifo must be \`true\` or \`false\`; it is ${JSON.stringify(given)}`,
    );
  });
});

describe('customerKeyArn', () => {
  it('accepts the ARN of a key', () => {
    const arn = 'arn:aws:kms:eu-central-1:111122223333:key/0d990263-018e-4e65-a703-eff731de951e';

    expect(read({ customerKeyArn: arn }).customerKeyArn).toBe(arn);
  });

  it.each(['arn:aws:kms:eu-central-1:111122223333:alias/webhooks', 'alias/webhooks', ''])('rejects %j', (given) => {
    expect(() => read({ customerKeyArn: given })).toThrow('customerKeyArn must be the ARN of a KMS key');
  });
});

describe('the domain settings', () => {
  const certificate = 'arn:aws:acm:eu-central-1:111122223333:certificate/6f2c1a3e-58a7-4a51-9f0e-1d4c0e7a9b10';
  const withDomain = (context: Readonly<Record<string, unknown>>) =>
    read({ domainName: 'hooks.example.com', domainCertificateArn: certificate, ...context });

  it('accept a host name with a certificate', () => {
    expect(withDomain({})).toMatchObject({ domainName: 'hooks.example.com', domainCertificateArn: certificate });
  });

  it.each(['domainName', 'domainCertificateArn'])('are rejected without %s', (missing) => {
    expect(() => withDomain({ [missing]: undefined })).toThrow('set both a name and a certificate, or neither');
  });

  it('accept labels of up to 63 characters and names of up to 253', () => {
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
  ])('reject the name %j', (domainName) => {
    expect(() => withDomain({ domainName })).toThrow('domainName must be a host name in lower case');
  });

  it.each(['arn:aws:iam::111122223333:server-certificate/hooks', '6f2c1a3e-58a7-4a51-9f0e-1d4c0e7a9b10', ''])(
    'reject the certificate ARN %j',
    (domainCertificateArn) => {
      expect(() => withDomain({ domainCertificateArn })).toThrow('domainCertificateArn must be the ARN of an ACM cert');
    },
  );

  it('reject a certificate in a different Region from the customer managed key', () => {
    const keyIn = (region: string) => `arn:aws:kms:${region}:111122223333:key/0d990263-018e-4e65-a703-eff731de951e`;

    expect(() => withDomain({ customerKeyArn: keyIn('eu-central-1') })).not.toThrow();
    expect(() => withDomain({ customerKeyArn: keyIn('us-east-1') })).toThrow(
      'domainCertificateArn is in eu-central-1 and customerKeyArn in us-east-1',
    );
  });
});

describe('alarmEmail', () => {
  it('accepts a single address', () => {
    expect(read({ alarmEmail: 'on-call+hooks@example.com' }).alarmEmail).toBe('on-call+hooks@example.com');
  });

  it.each(['on-call', 'on-call@localhost', 'a@example.com,b@example.com', 'A <a@example.com>', ' a@example.com', ''])(
    'rejects %j',
    (given) => {
      expect(() => read({ alarmEmail: given })).toThrow('alarmEmail must be one e-mail address');
    },
  );

  it('accepts at most 254 characters', () => {
    const address = (length: number) => `${'a'.repeat(length - '@example.com'.length)}@example.com`;

    expect(read({ alarmEmail: address(254) }).alarmEmail).toHaveLength(254);
    expect(() => read({ alarmEmail: address(255) })).toThrow('alarmEmail must be one e-mail address');
  });
});

describe('a misspelt setting', () => {
  it('is rejected with the list of valid names', () => {
    expect(() => read({ recieveTimeoutSeconds: 5 })).toThrow(
      /unknown setting recieveTimeoutSeconds; the settings are dedupWindowDays, /,
    );
  });

  it('is distinguished from the context keys of the CDK and other tools', () => {
    const context = {
      '@aws-cdk/core:x': true,
      'aws:cdk:y': 1,
      'cli-telemetry': false,
      'availability-zones:account=1': [],
    };

    expect(readContext(context)).toEqual({ stage: 'dev', removalPolicy: 'destroy' });
  });
});

describe('several invalid settings', () => {
  it('are reported together, one per line', () => {
    expect(() => read({ maxAttempts: 0, joinMs: 'x', timeout: 5 })).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(/^.*timeout.*\n.*joinMs.*\n.*maxAttempts.*$/),
      }),
    );
  });
});

describe('the dedup window', () => {
  it('defaults to 14 days if that is at least twice the longest retry horizon', () => {
    const patient = describedSources({ a: aPreset({ retryHorizon: days(7) }), b: aPreset({ retryHorizon: hours(1) }) });

    expect(readSettings({}, patient).dedupWindowDays).toBe(14);
  });

  it('defaults to twice the longest retry horizon if that exceeds 14 days, rounded up to whole days', () => {
    const patient = describedSources({ a: aPreset(), b: aPreset({ retryHorizon: hours(7 * 24 + 1) }) });

    expect(readSettings({}, patient).dedupWindowDays).toBe(15);
  });

  it('may equal the longest retry horizon', () => {
    expect(read({ dedupWindowDays: 3 }).dedupWindowDays).toBe(3);
  });

  it('is rejected with the source and both durations if it is shorter than a retry horizon', () => {
    expect(() => read({ dedupWindowDays: '2' })).toThrow(
      /dedupWindowDays is 2 days, but source "shop" \(patient\) may redeliver an event for 3 days/,
    );
  });

  it('is rejected with a message that shows the difference, even if it is only an hour too short', () => {
    const patient = describedSources({ shop: aPreset({ retryHorizon: hours(3 * 24 + 1) }) });

    expect(() => readSettings({ dedupWindowDays: 3 }, patient)).toThrow(
      /is 3 days, .* for 3\.05 days.* Set at least 4/,
    );
  });

  it('gets one error for each source whose retry horizon is longer', () => {
    const patient = describedSources({
      a: aPreset(),
      b: aPreset({ retryHorizon: days(30) }),
      c: aPreset({ retryHorizon: days(1) }),
    });

    expect(() => readSettings({ dedupWindowDays: 2 }, patient)).toThrow(
      expect.objectContaining({ message: expect.stringMatching(/^.*"a".*\n.*"b".*$/) }),
    );
  });

  it("accepts 'forever' and no other word", () => {
    expect(read({ dedupWindowDays: 'forever' }).dedupWindowDays).toBe('forever');
    expect(() => read({ dedupWindowDays: 'always' })).toThrow(
      'a whole number from 1 to 3650, or `forever`; it is "always"',
    );
  });
});
