import { Aws, Stack } from 'aws-cdk-lib';
import {
  ApiMapping,
  CfnRoute,
  CfnStage,
  DomainName,
  EndpointType,
  HttpApi,
  HttpIntegration,
  HttpIntegrationType,
  HttpStage,
  type IHttpApi,
  PayloadFormatVersion,
  SecurityPolicy,
  type ThrottleSettings,
} from 'aws-cdk-lib/aws-apigatewayv2';
import { Certificate } from 'aws-cdk-lib/aws-certificatemanager';
import { CfnPermission, type IFunction } from 'aws-cdk-lib/aws-lambda';
import { LogGroup } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';
import { webhookPath } from '../../lambda/contract.ts';
import type { Settings } from '../config/settings.ts';
import { acknowledge } from '../resources/acknowledge.ts';
import { durabilityOf } from '../resources/durability.ts';
import { uniqueName } from '../resources/unique-name.ts';

/**
 * What the access log has of a request: who sent it and which route it took, but nothing of its headers, query or body,
 * and not its path, which is as long as a stranger likes and would be paid for by the byte.
 */
const ACCESS_LOG_FIELDS = {
  requestId: '$context.requestId',
  // The `requestId` of the function's own lines.
  invocationId: '$context.awsEndpointRequestId',
  sourceIp: '$context.identity.sourceIp',
  httpMethod: '$context.httpMethod',
  routeKey: '$context.routeKey',
  status: '$context.status',
  responseLatencyMs: '$context.responseLatency',
  integrationStatus: '$context.integrationStatus',
  integrationError: '$context.integrationErrorMessage',
} as const;

export interface IngressProps {
  readonly settings: Settings;
  /** Names of the sources. */
  readonly sources: readonly string[];
  readonly receive: IFunction;
  /** The user's own, which gets the routes and keeps its stages, its domain and its throttle. */
  readonly api: IHttpApi | undefined;
  /** What comes before a source's name in its URL. */
  readonly path: string;
  readonly initialPath: string;
}

/**
 * The webhook URLs: a route for each source in an HTTP API, so that a name that no source has costs no invocation. In an
 * API of ours each has a throttle of its own: whoever floods one holds back no other.
 */
export class Ingress extends Construct {
  /** Of the API, without a slash at the end. */
  readonly url: string;
  readonly api: IHttpApi;
  /** The same, unless it is one of the user's: the metrics of that have the answers of other routes too. */
  readonly ownApi: IHttpApi | undefined;
  /** Where DNS has to lead the host name of the settings; absent without one. */
  readonly domainTarget: string | undefined;

  constructor(scope: Construct, id: string, props: IngressProps) {
    super(scope, id);
    const { settings, path } = props;

    const api =
      props.api ??
      new HttpApi(this, 'Api', {
        // Shown in the console only; two APIs may share it.
        apiName: Aws.STACK_NAME,
        description: 'Oncehook webhooks',
        createDefaultStage: false,
        disableExecuteApiEndpoint: settings.domainName !== undefined && !settings.keepDefaultEndpoint,
      });
    this.api = api;
    this.ownApi = props.api === undefined ? api : undefined;

    // `receive` reads payload format 2.0 and no other. The timeout is left at API Gateway's 30 s, the longest there is, so
    // that the function's own comes first.
    const integration = new HttpIntegration(this, 'Receive', {
      httpApi: api,
      integrationType: HttpIntegrationType.AWS_PROXY,
      integrationUri: props.receive.functionArn,
      payloadFormatVersion: PayloadFormatVersion.VERSION_2_0,
    });
    // One for all routes: a function's policy has 20 KB, which is room for some fifty.
    const permission = new CfnPermission(this, 'MayCall', {
      action: 'lambda:InvokeFunction',
      functionName: props.receive.functionArn,
      principal: 'apigateway.amazonaws.com',
      sourceArn: Stack.of(this).formatArn({
        service: 'execute-api',
        resource: api.apiId,
        resourceName: `*/*${webhookPath('*', path)}`,
      }),
    });
    // A new path needs new logical IDs. An unchanged path must keep its IDs: CloudFormation creates a replacement before it
    // deletes the original, and API Gateway rejects two routes with one key.
    const suffix = path === props.initialPath ? '' : encodeURIComponent(path);
    const routes = props.sources.map((source) =>
      this.addRoute(`ANY ${webhookPath(source, path)}`, `Webhook-${source}${suffix}`, integration),
    );
    // A route answers as soon as it is there.
    for (const route of routes) route.node.addDependency(permission);

    const stage = props.api === undefined ? this.addStage(api, routes, settings) : undefined;
    const domain = stage && this.addDomain(settings, api, stage);
    this.domainTarget = domain?.regionalDomainName;
    this.url = domain === undefined ? urlOf(api) : `https://${domain.name}`;
  }

  private addRoute(routeKey: string, id: string, integration: HttpIntegration): CfnRoute {
    const route = new CfnRoute(this, id, {
      apiId: integration.httpApi.apiId,
      // Any method: a handshake may be a GET, and a method nobody routes would get API Gateway's own 404.
      routeKey,
      target: `integrations/${integration.integrationId}`,
      authorizationType: 'NONE',
    });
    refuseTakenRoute(route);
    acknowledge(route, {
      id: 'AwsSolutions-APIG4',
      reason:
        'Providers authenticate with signatures, which the function verifies over the raw bytes before any write.',
    });
    return route;
  }

  private addStage(api: IHttpApi, routes: readonly CfnRoute[], settings: Settings): HttpStage {
    const accessLog = new LogGroup(this, 'AccessLog', {
      // AWS allows API Gateway to write to all groups with this beginning at once. Any other name gets a line of its own in
      // a policy of the whole account, which is full after some dozens, and then the deploy fails.
      // https://docs.aws.amazon.com/step-functions/latest/dg/bp-cwl.html
      logGroupName: `/aws/vendedlogs/${uniqueName(this, settings.ownPart, 'access')}`,
      retention: settings.logRetentionDays,
      removalPolicy: durabilityOf(settings).removalPolicy,
    });
    const throttle = { rateLimit: settings.throttleRatePerSecond, burstLimit: settings.throttleBurst };
    const stage = new HttpStage(this, 'Stage', { httpApi: api, stageName: '$default', autoDeploy: true, throttle });
    const { defaultChild } = stage.node;
    if (!(defaultChild instanceof CfnStage)) throw new Error('the stage is not one of this stack');
    // Not in the props above: older versions of the CDK do not know it there.
    defaultChild.accessLogSettings = {
      destinationArn: accessLog.logGroupArn,
      format: JSON.stringify({
        ...ACCESS_LOG_FIELDS,
        // With a second name, one wants to see who still uses the old one.
        ...(settings.domainName !== undefined && { domainName: '$context.domainName' }),
      }),
    };
    throttleEach(routes, defaultChild, throttle);
    return stage;
  }

  /** `undefined` when the webhook URLs have API Gateway's own name. */
  private addDomain(settings: Settings, api: IHttpApi, stage: HttpStage): DomainName | undefined {
    const { domainName, domainCertificateArn } = settings;
    if (domainName === undefined || domainCertificateArn === undefined) return undefined;
    const domain = new DomainName(this, 'Domain', {
      domainName,
      certificate: Certificate.fromCertificateArn(this, 'Certificate', domainCertificateArn),
      endpointType: EndpointType.REGIONAL,
      securityPolicy: SecurityPolicy.TLS_1_2,
    });
    // Without a key: the paths are the same as without a domain.
    new ApiMapping(this, 'DomainMapping', { api, domainName: domain, stage });
    return domain;
  }
}

/** That of the domain of its default stage, if it has one. The CDK says by an error that it has none. */
function urlOf(api: IHttpApi): string {
  const { defaultStage } = api;
  if (defaultStage instanceof HttpStage) {
    try {
      return defaultStage.domainUrl.replace(/\/$/, '');
    } catch {
      // API Gateway's own name, then.
    }
  }
  return api.apiEndpoint;
}

/** API Gateway would refuse the second route of a key in the middle of a deploy. Looked for at synth, when all are there. */
function refuseTakenRoute(route: CfnRoute): void {
  route.node.addValidation({
    validate: () => {
      // In every stack: the API may be in another one than the receiver.
      const others = route.node.root.node
        .findAll()
        .filter((other) => other instanceof CfnRoute)
        .filter((other) => other !== route && other.apiId === route.apiId && other.routeKey === route.routeKey);
      return others.map(
        ({ node }) => `the route "${route.routeKey}" is taken by ${node.path}: give the receiver another \`path\``,
      );
    },
  });
}

/** Gives each route a throttle of its own, which the CDK's stage does not know. */
function throttleEach(
  routes: readonly CfnRoute[],
  stage: CfnStage,
  { rateLimit, burstLimit }: Required<ThrottleSettings>,
): void {
  const limits = { ThrottlingRateLimit: rateLimit, ThrottlingBurstLimit: burstLimit };
  stage.addPropertyOverride('RouteSettings', Object.fromEntries(routes.map(({ routeKey }) => [routeKey, limits])));
  // API Gateway refuses settings of a route that is not there yet.
  for (const route of routes) stage.node.addDependency(route);
}
