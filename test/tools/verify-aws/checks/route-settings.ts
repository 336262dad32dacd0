import { text } from 'node:stream/consumers';
import { CloudFormationClient } from '@aws-sdk/client-cloudformation';
import { HttpRequest } from '@smithy/core/protocols';
import { ensure } from '../checklist.ts';
import type { Receiver } from '../receiver.ts';

type Api = Pick<Receiver, 'session' | 'waits' | 'output'>;

/**
 * API Gateway merges a stage's route settings, and those of a deleted route fail the stage's next update. The second
 * deployment cannot show that, because it deletes the old routes last. AWS does not document whether CloudFormation
 * removes their settings, so the manual allows both.
 */
export function checkRouteSettings(api: Api): Promise<string> {
  return api.waits.forEffect(async () => {
    const routes = (await list<{ routeKey: string }>(api, 'routes')).map(({ routeKey }) => routeKey);
    const stages = await list<{ routeSettings?: object }>(api, 'stages');
    const keys = stages.flatMap(({ routeSettings }) => Object.keys(routeSettings ?? {}));
    const missing = routes.filter((route) => !keys.includes(route));
    ensure(routes.length > 0, 'The API has no routes.');
    ensure(missing.length === 0, `These routes have no throttle of their own: ${missing.join(', ')}.`);
    const stale = keys.filter((key) => !routes.includes(key));
    return stale.length === 0
      ? `The stage has settings for its ${routes.length} routes, and none for a deleted route.`
      : `The settings of deleted routes were NOT removed: ${stale.join(', ')}. They can fail the stage's next update, as the manual says.`;
  });
}

/**
 * Calls `GetRoutes` or `GetStages`, whose items fit on one page here. It borrows another client's signer and proxy, so
 * that two requests need no further package.
 *
 * @see https://docs.aws.amazon.com/apigatewayv2/latest/api-reference/apis-apiid-routes.html
 * @see https://docs.aws.amazon.com/apigatewayv2/latest/api-reference/apis-apiid-stages.html
 */
async function list<Item>({ session, output }: Api, collection: 'routes' | 'stages'): Promise<readonly Item[]> {
  const { config } = new CloudFormationClient(session.clientConfig());
  const endpoint = process.env['AWS_ENDPOINT_URL'] || `https://apigateway.${session.region}.${output('UrlSuffix')}`;
  const { protocol, hostname, port, host } = new URL(endpoint);
  const request = new HttpRequest({
    method: 'GET',
    protocol,
    hostname,
    port: port === '' ? undefined : Number(port),
    path: `/v2/apis/${output('ApiId')}/${collection}`,
    headers: { host },
  });
  const signed = await (await config.signer()).sign(request, { signingService: 'apigateway' });
  const { response } = await config.requestHandler.handle(signed);
  const body = await text(response.body);
  // The report would omit the whole JSON, as it could be a payload.
  const reason = /"message": ?"(.*?)"[,}]/i.exec(body)?.[1] ?? body;
  ensure(
    response.statusCode === 200,
    `API Gateway responded with ${response.statusCode} for the ${collection}. ${reason}`,
  );
  return JSON.parse(body).items;
}
