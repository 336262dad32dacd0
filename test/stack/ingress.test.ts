import { describe, expect, it } from 'vitest';
import { aStack, EVERYTHING } from './a-stack.ts';
import { onlyResource, resourcesOfType } from './template.ts';

const { template } = aStack({ context: { throttleRatePerSecond: 300, throttleBurst: '900' } });

describe('the HTTP API (CDK-09)', () => {
  const routes = Object.entries(resourcesOfType(template, 'AWS::ApiGatewayV2::Route'));

  it('has a route for each source, for any method, and none for other names', () => {
    expect(routes.map(([, { Properties }]) => Properties.RouteKey)).toEqual([
      'ANY /webhooks/patient',
      'ANY /webhooks/second-shop',
    ]);
  });

  it('hands over events in payload format 2.0', () => {
    expect(onlyResource(template, 'AWS::ApiGatewayV2::Integration').Properties).toMatchObject({
      IntegrationType: 'AWS_PROXY',
      PayloadFormatVersion: '2.0',
    });
  });

  it('waits for the function as long as it may: its default is its longest, 30 s', () => {
    expect(onlyResource(template, 'AWS::ApiGatewayV2::Integration').Properties.TimeoutInMillis).toBeUndefined();
  });

  it('lets through to each source what the settings say, so that a flood on one holds back no other', () => {
    const limits = { ThrottlingRateLimit: 300, ThrottlingBurstLimit: 900 };

    expect(onlyResource(template, 'AWS::ApiGatewayV2::Stage').Properties).toMatchObject({
      StageName: '$default',
      AutoDeploy: true,
      RouteSettings: { 'ANY /webhooks/patient': limits, 'ANY /webhooks/second-shop': limits },
    });
  });

  it('has its routes before the stage that names them, which API Gateway would refuse', () => {
    const { DependsOn } = onlyResource(template, 'AWS::ApiGatewayV2::Stage');

    expect(DependsOn).toEqual(expect.arrayContaining(routes.map(([id]) => id)));
  });

  it('has no route before it may call the function: a delivery in between would be answered 500', () => {
    const [permission] = Object.entries(resourcesOfType(template, 'AWS::Lambda::Permission')).find(
      ([, { Properties }]) => Properties.Principal === 'apigateway.amazonaws.com',
    ) ?? ['missing'];

    for (const [, { DependsOn }] of routes) expect(DependsOn).toEqual([permission]);
  });

  it('lets a burst through by default that no Region refuses', () => {
    const { RouteSettings } = onlyResource(aStack().template, 'AWS::ApiGatewayV2::Stage').Properties;

    // The quotas of the smallest Regions: https://docs.aws.amazon.com/apigateway/latest/developerguide/limits.html
    expect(RouteSettings['ANY /webhooks/patient'].ThrottlingBurstLimit).toBeLessThanOrEqual(1250);
    expect(RouteSettings['ANY /webhooks/patient'].ThrottlingRateLimit).toBeLessThanOrEqual(2500);
  });

  it('may call the function for webhooks alone, by one permission for all of them', () => {
    const permissions = Object.values(resourcesOfType(template, 'AWS::Lambda::Permission')).filter(
      ({ Properties }) => Properties.Principal === 'apigateway.amazonaws.com',
    );

    expect(
      permissions.map(({ Properties }) => [Properties.FunctionName, JSON.stringify(Properties.SourceArn)]),
    ).toEqual([
      [
        { 'Fn::GetAtt': [expect.stringMatching(/^ReceiveFunction/), 'Arn'] },
        expect.stringContaining('/*/*/webhooks/*'),
      ],
    ]);
  });
});

describe('without a domain', () => {
  it("answers under API Gateway's own name, and no resource of a domain is there", () => {
    expect(onlyResource(template, 'AWS::ApiGatewayV2::Api').Properties.DisableExecuteApiEndpoint).toBe(false);
    template.resourceCountIs('AWS::ApiGatewayV2::DomainName', 0);
    template.resourceCountIs('AWS::ApiGatewayV2::ApiMapping', 0);
  });
});

describe('with a domain', () => {
  const { template: domain } = aStack(EVERYTHING);
  const outputs = domain.toJSON()['Outputs'];

  it("switches API Gateway's own name off", () => {
    expect(onlyResource(domain, 'AWS::ApiGatewayV2::Api').Properties.DisableExecuteApiEndpoint).toBe(true);
  });

  it('may keep that name while providers are moved', () => {
    const { template: moving } = aStack({ context: { ...EVERYTHING.context, keepDefaultEndpoint: true } });

    expect(onlyResource(moving, 'AWS::ApiGatewayV2::Api').Properties.DisableExecuteApiEndpoint).toBe(false);
    expect(moving.toJSON()['Outputs'].ApiUrl).toEqual(outputs.ApiUrl);
  });

  it('serves it in one Region, with its certificate, by TLS 1.2 at least', () => {
    expect(onlyResource(domain, 'AWS::ApiGatewayV2::DomainName').Properties).toEqual({
      DomainName: 'hooks.example.com',
      DomainNameConfigurations: [
        {
          CertificateArn: EVERYTHING.context.domainCertificateArn,
          EndpointType: 'REGIONAL',
          SecurityPolicy: 'TLS_1_2',
        },
      ],
    });
  });

  it('leads it to the one stage without a path of its own, so that webhook paths stay as they are', () => {
    const { Properties, DependsOn } = onlyResource(domain, 'AWS::ApiGatewayV2::ApiMapping');

    expect(Properties).toMatchObject({
      ApiId: { Ref: expect.stringMatching(/^IngressApi/) },
      DomainName: { Ref: expect.stringMatching(/^IngressDomain/) },
      Stage: '$default',
    });
    expect(DependsOn).toContainEqual(expect.stringMatching(/^IngressStage/));
    expect(Properties.ApiMappingKey).toBeUndefined();
  });

  it('says in the access log which name was called, so that one sees when the old one is not used any more', () => {
    const { Format } = onlyResource(domain, 'AWS::ApiGatewayV2::Stage').Properties.AccessLogSettings;

    expect(JSON.parse(Format)).toMatchObject({ domainName: '$context.domainName' });
  });

  it('names it in the URLs of the outputs, and the name to which DNS has to lead', () => {
    const name = { Ref: expect.stringMatching(/^IngressDomain/) };

    expect(outputs.ApiUrl.Value).toEqual({ 'Fn::Join': ['', ['https://', name]] });
    expect(outputs.WebhookUrlPatient.Value).toEqual({ 'Fn::Join': ['', ['https://', name, '/webhooks/patient']] });
    expect(outputs.DomainTarget.Value).toEqual({ 'Fn::GetAtt': [name.Ref, 'RegionalDomainName'] });
  });
});

describe('the access log', () => {
  const format: Readonly<Record<string, string>> = JSON.parse(
    onlyResource(template, 'AWS::ApiGatewayV2::Stage').Properties.AccessLogSettings.Format,
  );

  it('has a name that API Gateway may write to in every account, and that no earlier stack has left behind', () => {
    const names = Object.values(resourcesOfType(template, 'AWS::Logs::LogGroup')).map(
      ({ Properties }) => Properties.LogGroupName,
    );

    expect(names.filter((name) => name !== undefined)).toEqual([
      {
        'Fn::Join': [
          '',
          [
            '/aws/vendedlogs/',
            { Ref: 'AWS::StackName' },
            '-access-',
            { 'Fn::Select': [2, { 'Fn::Split': ['/', { Ref: 'AWS::StackId' }] }] },
          ],
        ],
      },
    ]);
  });

  it("can be matched with the function's own lines", () => {
    expect(format['invocationId']).toBe('$context.awsEndpointRequestId');
  });

  it('says who sent a request, and to which source', () => {
    expect(format).toMatchObject({ sourceIp: '$context.identity.sourceIp', routeKey: '$context.routeKey' });
  });

  it('has nothing of headers, query or body, and no path, which is as long as a stranger likes', () => {
    const known =
      /^\$context\.(requestId|awsEndpointRequestId|identity\.sourceIp|httpMethod|routeKey|status|responseLatency|integration(Status|ErrorMessage))$/;

    for (const value of Object.values(format)) expect(value).toMatch(known);
  });
});
