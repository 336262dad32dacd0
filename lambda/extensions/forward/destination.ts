/** Validates the URLs and addresses that `forward` may call. */
import { type Network, networkOfAddress, networkOfHost } from '../../authoring/public-address.ts';
import { UserError } from '../../core/user-error.ts';

/** @throws UserError that does not quote the URL, which may contain a secret. */
export function parseDestination(text: unknown, allowPrivateNetwork: boolean): URL {
  const invalid = (problem: string) => new UserError(`forward() ${problem}`);
  if (typeof text !== 'string' || !/^https?:\/\//i.test(text) || !URL.canParse(text)) {
    throw invalid(
      'needs an absolute https:// URL. If it is known only after deployment, pass a function that returns it',
    );
  }
  const url = new URL(text);
  if (url.username !== '' || url.password !== '')
    throw invalid('needs a URL without credentials. Pass them in `headers`');
  const network = networkOfHost(url);
  if (network === 'reserved') throw invalid('cannot call a link-local or reserved address');
  if (network === 'loopback' || allowPrivateNetwork) return url;
  if (network === 'private') throw invalid('needs allowPrivateNetwork: true to call a private host');
  if (url.protocol !== 'https:') throw invalid('needs https:// for a public host');
  return url;
}

/** The settings that determine whether an address may be called. */
export interface AddressPolicy {
  readonly isEncrypted: boolean;
  readonly allowPrivateNetwork: boolean;
  /** Whether this is the emulator or a test. On AWS, loopback is Lambda's runtime API. */
  readonly isLocal: boolean;
}

/** Checks an address that the URL's host resolved to. */
export function isAllowedAddress(address: string, policy: AddressPolicy): boolean {
  const allowed: Record<Network, boolean> = {
    public: policy.isEncrypted,
    private: policy.allowPrivateNetwork,
    loopback: policy.isLocal,
    reserved: false,
  };
  return allowed[networkOfAddress(address)];
}
