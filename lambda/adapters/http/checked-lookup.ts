import { type LookupAddress, type LookupOptions, lookup as lookUp } from 'node:dns';
import type { LookupFunction } from 'node:net';

/** The code of the error for a host that must not be called. */
export const ADDRESS_REFUSED = 'ADDRESS_REFUSED';

/** The signature of `dns.lookup` with the `all` option. */
export type LookUp = (
  hostname: string,
  options: LookupOptions & { all: true },
  callback: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void;

/**
 * Creates a DNS lookup function that fails the connection if any resolved address is not allowed. The connection uses
 * the addresses that were checked, which prevents DNS rebinding.
 *
 * Node.js does not call it for a host that is an IP address.
 */
export const createCheckedLookup =
  (isAllowed: (address: string) => boolean, resolve: LookUp = lookUp): LookupFunction =>
  (hostname, options, callback) => {
    resolve(hostname, { ...options, all: true }, (error, addresses) => {
      if (error !== null) return callback(error, []);
      const [first] = addresses;
      if (first === undefined || !addresses.every(({ address }) => isAllowed(address))) {
        return callback(Object.assign(new Error('the address is not allowed'), { code: ADDRESS_REFUSED }), []);
      }
      if (options.all === true) callback(null, addresses);
      else callback(null, first.address, first.family);
    });
  };
