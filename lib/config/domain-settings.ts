import type { SettingsProps } from '../props.ts';

/** What is wrong with the settings of a domain that each of them alone does not show. */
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

/** The settings that are in one Region, with the one that their ARNs name. */
export const settingRegionsOf = ({ domainCertificateArn, customerKeyArn }: SettingsProps) =>
  Object.entries({ domainCertificateArn, customerKeyArn }).flatMap(([name, arn]) => {
    const [, region] = /^arn:[^:]+:[^:]+:([^:]+):/.exec(arn ?? '') ?? [];
    return region === undefined ? [] : [{ name, region }];
  });
