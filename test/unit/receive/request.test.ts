import { describe, expect, it } from 'vitest';
import { readRequest } from '../../../lambda/receive/request.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { T0 } from '../../support/manual-clock.ts';

describe('readRequest', () => {
  it.each([
    ['a scheduler event', { source: 'aws.events' }],
    ['payload format 1.0', { version: '1.0', httpMethod: 'POST', body: '{}' }],
    ['null', null],
    ['a string', 'event'],
  ])('returns undefined for %s', (_case, event) => {
    expect(readRequest(event, T0)).toBeUndefined();
  });

  it.each([null, undefined, ''])('reads the body %j as empty', (body) => {
    expect(readRequest({ ...toApiEvent('stripe', { body: '' }), body }, T0)?.body).toHaveLength(0);
  });

  it('reads missing headers as an empty object', () => {
    expect(readRequest({ ...toApiEvent('stripe', { body: '' }), headers: undefined }, T0)?.headers).toEqual({});
  });

  it.each([
    ['/webhooks/stripe', '$default'],
    ['/prod/webhooks/stripe', 'prod'],
    ['/webhooks/prod', '$default'],
    ['/in/hooks/stripe', '$default'],
  ])('takes the source from the path %s in stage %s if there is no route parameter', (rawPath, stage) => {
    const event = { ...toApiEvent('x', { body: '' }), rawPath, pathParameters: undefined, requestContext: { stage } };

    expect(readRequest(event, T0)?.source).toBe(rawPath.split('/').at(-1));
  });

  it.each([
    ['ANY /in/shop/{tenant}', '/prod/in/shop/acme', 'acme', { source: 'shop', tenantName: 'acme' }],
    ['ANY /in/shop/{tenant}', '/in/shop/a%2Fb', 'a/b', { source: 'shop', tenantName: 'a/b' }],
    ['ANY /in/shop/{tenant}', '/in/shop/%2541', '%41', { source: 'shop', tenantName: '%41' }],
    [undefined, '/in/shop/shop', 'shop', { source: 'shop', tenantName: 'shop' }],
    ['ANY /{tenant}/shop', '/acme/shop', 'acme', { source: 'shop', tenantName: undefined }],
  ])(
    "reads the route %s with the path %s, and does not decode a tenant's name again",
    (routeKey, rawPath, tenant, want) => {
      const event = { ...toApiEvent('x', { body: '' }), routeKey, rawPath, pathParameters: { tenant } };

      const { source, tenantName } = readRequest(event, T0) ?? {};

      expect({ source, tenantName }).toEqual(want);
    },
  );

  it('ignores forwarding headers when it determines the source', () => {
    const event = toApiEvent('stripe', {
      body: '',
      headers: { 'x-forwarded-host': 'evil.example', 'x-original-url': '/webhooks/github' },
    });

    expect(readRequest(event, T0)?.source).toBe('stripe');
  });

  it('joins headers whose names differ only in case', () => {
    const event = toApiEvent('stripe', { body: '', headers: { 'X-A': '1', 'x-a': '2' } });

    expect(readRequest(event, T0)?.headers).toEqual({ 'x-a': '1,2' });
  });

  it('reads the other headers correctly if one is named __proto__', () => {
    const event = toApiEvent('stripe', { body: '', headers: JSON.parse('{"__proto__":"1","x-a":"2"}') });

    expect(readRequest(event, T0)?.headers['x-a']).toBe('2');
  });
});
