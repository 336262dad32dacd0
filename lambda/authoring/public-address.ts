import { BlockList, isIP } from 'node:net';

/**
 * Whether an IP address is on the public internet, as a target's host must be. It excludes loopback, private, metadata,
 * multicast and documentation addresses, and IPv6 addresses that embed an IPv4 address, which could be used to reach a
 * private one.
 *
 * @param address A dotted-decimal IPv4 address, or an IPv6 address with or without a zone. Anything else is not public.
 * @see https://www.iana.org/assignments/iana-ipv4-special-registry/
 * @see https://www.iana.org/assignments/iana-ipv6-special-registry/
 */
export function isPublicAddress(address: string): boolean {
  // The zone is removed, because `BlockList` never matches an address that has one.
  const bare = address.replace(/%.*$/, '');
  switch (isIP(bare)) {
    case 4:
      return !notPublicIpv4.check(bare, 'ipv4');
    case 6:
      return !notPublicIpv6.check(bare, 'ipv6');
    default:
      return false;
  }
}

/** The kind of network that a host is in. `reserved` includes link-local and metadata addresses. */
export type Network = 'public' | 'private' | 'loopback' | 'reserved';

/** Classifies an IP address in its canonical form. Anything else is `reserved`. */
export function networkOfAddress(address: string): Network {
  if (isPublicAddress(address)) return 'public';
  if (isIP(address) === 4) {
    if (address.startsWith('127.')) return 'loopback';
    return privateIpv4.check(address, 'ipv4') ? 'private' : 'reserved';
  }
  if (address === '::1') return 'loopback';
  return privateIpv6.check(address, 'ipv6') && !awsServicesIpv6.check(address, 'ipv6') ? 'private' : 'reserved';
}

/** Classifies a URL's host without a DNS lookup. A public name can still resolve to any address. */
export function networkOfHost({ hostname }: URL): Network {
  // `URL` normalizes every form of IPv4 address to dotted decimal, and puts IPv6 addresses in brackets.
  const host = hostname.replace(/^\[|\]$/g, '').replace(/\.$/, '');
  if (isIP(host) !== 0) return networkOfAddress(host);
  if (/(^|\.)localhost$/.test(host)) return 'loopback';
  return host.includes('.') && !/\.(local|internal|home\.arpa)$/.test(host) ? 'public' : 'private';
}

// Marked as pure, so that functions which make no outbound requests do not build these lists.
const privateIpv4 = /* @__PURE__ */ listOf('ipv4', ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16']);
const privateIpv6 = /* @__PURE__ */ listOf('ipv6', ['fc00::/7']);
const awsServicesIpv6 = /* @__PURE__ */ listOf('ipv6', ['fd00:ec2::/32']);

// IPv4 and IPv6 need separate lists. In a combined one, `::/3` would match every IPv4 address, as ::ffff:0:0/96.
const notPublicIpv4 = /* @__PURE__ */ listOf('ipv4', [
  '0.0.0.0/8', // this network
  '10.0.0.0/8', // private
  '100.64.0.0/10', // carrier-grade NAT, also used by some AWS services
  '127.0.0.0/8', // loopback
  '169.254.0.0/16', // link-local, including the metadata services
  '172.16.0.0/12', // private
  '192.0.0.0/24', // protocol assignments
  '192.0.2.0/24', // documentation
  '192.88.99.0/24', // 6to4 relays
  '192.168.0.0/16', // private
  '198.18.0.0/15', // benchmarks
  '198.51.100.0/24', // documentation
  '203.0.113.0/24', // documentation
  '224.0.0.0/4', // multicast
  '240.0.0.0/4', // reserved, and broadcast
]);

const notPublicIpv6 = /* @__PURE__ */ listOf('ipv6', [
  // Everything outside global unicast (2000::/3): loopback, IPv4-mapped and NAT64 addresses, unique local addresses
  // including the metadata service fd00:ec2::254, link-local, site-local and multicast.
  '::/3',
  '4000::/2',
  '8000::/1',
  '2001::/23', // protocol assignments, including Teredo, which embeds an IPv4 address
  '2001:db8::/32', // documentation
  '2002::/16', // 6to4, which embeds an IPv4 address
  '3fff::/20', // documentation
]);

function listOf(type: 'ipv4' | 'ipv6', networks: readonly string[]): BlockList {
  const list = new BlockList();
  for (const network of networks) {
    const [address = '', prefix = ''] = network.split('/');
    list.addSubnet(address, Number(prefix), type);
  }
  return list;
}
