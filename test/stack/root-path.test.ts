import { Template } from 'aws-cdk-lib/assertions';
import { HttpApi, HttpMethod } from 'aws-cdk-lib/aws-apigatewayv2';
import { HttpUrlIntegration } from 'aws-cdk-lib/aws-apigatewayv2-integrations';
import { describe, expect, it } from 'vitest';
import { describeSources } from '../../lambda/authoring/describe-entry.ts';
import { defineSources, github, hours, stripe } from '../../lambda/oncehook.ts';
import type { ReceiverProps } from '../../lib/config/receiver-props.ts';
import { checkProps } from '../../lib/config/validate-props.ts';
import { aPreset, someSources } from '../support/stack/a-stack.ts';
import { lambda, onlyResource, resourcesOfType } from '../support/stack/template.ts';
import { nameOf } from './policy-statements.ts';
import { receiver, theirStack } from './user-app.ts';

const ignore = async () => {};
const sources = defineSources({
  github: { provider: github(), findTenant: () => undefined, on: { push: ignore } },
  stripe: { provider: stripe(), reconcileEvery: hours(6), on: { 'invoice.paid': ignore } },
});
const declarations = { sources: describeSources(sources), consumer: false };

function build(props: Partial<ReceiverProps>) {
  const stack = theirStack();
  const hooks = receiver(stack, 'Default', { declarations, ...props });
  const template = Template.fromStack(stack);
  return { stack, hooks, template, routes: resourcesOfType(template, 'AWS::ApiGatewayV2::Route') };
}

describe("path: '/'", () => {
  it('keeps the logical IDs of its routes, because a second route with the same key cannot be created', () => {
    expect(Object.keys(build({ path: '/' }).routes)).toEqual([
      'IngressTenantWebhookgithubA82EA48A',
      'IngressWebhookstripeCFFFD1CB',
    ]);
  });

  it('leaves no prefix in the routes, throttles, permission, outputs and reconciliation', () => {
    const { stack, hooks, template, routes } = build({ path: '/' });
    const keys = ['ANY /github/{tenant}', 'ANY /stripe'];
    const endpoint = stack.resolve(hooks.api.apiEndpoint);
    const url = { 'Fn::Join': ['', [endpoint, '/stripe']] };

    expect(Object.values(routes).map(({ Properties }) => Properties.RouteKey)).toEqual(keys);
    expect(Object.keys(onlyResource(template, 'AWS::ApiGatewayV2::Stage').Properties.RouteSettings)).toEqual(keys);
    expect(
      Object.values(resourcesOfType(template, 'AWS::Lambda::Permission')).map(({ Properties }) =>
        nameOf(Properties.SourceArn),
      ),
    ).toContainEqual(expect.stringMatching(/:execute-api:[^/]+\/\*\/\*\/\*$/));
    template.hasOutput('WebhookUrlStripe', { Value: url });
    expect(stack.resolve(hooks.webhookUrl('stripe'))).toEqual(url);
    expect(lambda(template, 'ReconciliationReconcile').Properties.Environment.Variables.ONCEHOOK_WEBHOOKS_URL).toEqual(
      endpoint,
    );
  });

  it('gives the routes new logical IDs when a stack changes to it, or from it', () => {
    const ids = [
      { path: '/', initialPath: '/' },
      { path: '/', initialPath: '/webhooks' },
      { initialPath: '/' },
    ].flatMap((props) => Object.keys(build(props).routes));

    expect(ids.slice(0, 2)).toEqual(Object.keys(build({}).routes));
    expect(new Set(ids).size).toBe(6);
  });

  it.each(['ping', 'sping'])('rejects the source name %s, which other paths accept', (name) => {
    const reserved = { sources: describeSources(someSources({ [name]: aPreset() })), consumer: false };

    expect(() => checkProps(theirStack(), { declarations: reserved, path: '/' })).toThrow(
      `source "${name}": API Gateway reserves the path /${name}`,
    );
    expect(() => checkProps(theirStack(), { declarations: reserved, initialPath: '/' })).not.toThrow();
  });

  it.each(['', '//', '/hooks/'])('does not make %j a valid path', (path) => {
    expect(() => checkProps(theirStack(), { declarations, path })).toThrow('path must');
  });
});

describe('on an existing API', () => {
  function synthesize(path: string, ...posted: readonly string[]): void {
    const stack = theirStack();
    const api = new HttpApi(stack, 'Api', { defaultIntegration: new HttpUrlIntegration('App', 'https://example.com') });
    receiver(stack, 'Webhooks', { declarations, api, path });
    const integration = new HttpUrlIntegration('Old', 'https://example.com');
    for (const each of posted) api.addRoutes({ path: each, methods: [HttpMethod.POST], integration });
    Template.fromStack(stack);
  }

  it("path: '/' rejects a route of another method on a webhook's path", () => {
    expect(() => synthesize('/', '/stripe', '/github/{id}')).toThrow(
      /"ANY \/github\/\{tenant\}" is taken by Shop\/Api\/POST.*"ANY \/stripe" is taken by Shop\/Api\/POST/s,
    );
  });

  it("path: '/' accepts catch-all routes and routes on other paths", () => {
    expect(() => synthesize('/', '/{proxy+}', '/{page}', '/github', '/stripe/connect')).not.toThrow();
  });

  it("another path accepts a route of one method on a webhook's path", () => {
    expect(() => synthesize('/webhooks', '/webhooks/stripe')).not.toThrow();
  });
});
