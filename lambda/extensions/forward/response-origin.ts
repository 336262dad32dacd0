/** Uses a response's headers to determine whether the route or a firewall sent it. */

import type { PostResult } from '../../core/ports.ts';
import { decodeRouteMark, ROUTE_MARK_HEADER, type RouteMark } from './protocol/route-mark.ts';

/** Parses the `oncehook-route` header (the mark), which is present if `db.route` sent the response. */
export const markOf = (response: PostResult): RouteMark | undefined =>
  response.kind === 'answered' ? decodeRouteMark(response.headers?.[ROUTE_MARK_HEADER]) : undefined;

/** A firewall that sets a header when it responds in place of the application. */
export interface Firewall {
  readonly name: string;
  readonly header: string;
  readonly values: readonly string[];
  readonly advice: string;
}

const FIREWALLS: readonly Firewall[] = [
  // https://docs.aws.amazon.com/waf/latest/developerguide/waf-captcha-and-challenge-actions.html
  {
    name: 'AWS WAF',
    header: 'x-amzn-waf-action',
    values: ['challenge', 'captcha'],
    advice: "Exempt the route's path from the Challenge and CAPTCHA rules.",
  },
  // https://developers.cloudflare.com/cloudflare-challenges/challenge-types/challenge-pages/detect-response/
  {
    name: 'Cloudflare',
    header: 'cf-mitigated',
    values: ['challenge'],
    advice: "Add a Skip rule for the route's path. Bot Fight Mode cannot be skipped.",
  },
  {
    name: "Vercel's firewall",
    header: 'x-vercel-mitigated',
    values: ['challenge', 'deny'],
    advice: "Add a bypass rule for the route's path, or send x-vercel-protection-bypass in `headers`.",
  },
];

/** The firewall that stopped the request before it reached the route, if the response says so. */
export function firewallOf(response: PostResult): Firewall | undefined {
  if (response.kind === 'no-answer' || markOf(response) !== undefined) return undefined;
  return FIREWALLS.find(({ header, values }) => values.includes(response.headers?.[header] ?? ''));
}
