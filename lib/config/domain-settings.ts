import type { SettingsProps } from '../props.ts';

/** Checks the domain settings together: a name requires a certificate, and all ARNs must be in the same Region. */
export function domainProblems(settings: SettingsProps): readonly string[] {
  const { domainName, domainCertificateArn } = settings;
  const pair =
    (domainName === undefined) === (domainCertificateArn === undefined)
      ? []
      : ['domainName needs domainCertificate or domainCertificateArn: set both a name and a certificate, or neither'];
  const regions = settingRegionsOf(settings);
  const [first, other] = regions;
  return first === undefined || other === undefined || first.region === other.region
    ? pair
    : [
        ...pair,
        `${first.name} is in ${first.region} and ${other.name} in ${other.region}: both must be in the stack's Region`,
      ];
}

/** Lists the settings that are ARNs, each with the Region in its ARN. */
export const settingRegionsOf = ({ domainCertificateArn, customerKeyArn }: SettingsProps) =>
  Object.entries({ domainCertificateArn, customerKeyArn }).flatMap(([name, arn]) => {
    const [, region] = /^arn:[^:]+:[^:]+:([^:]+):/.exec(arn ?? '') ?? [];
    return region === undefined ? [] : [{ name, region }];
  });
