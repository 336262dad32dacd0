import type { InvocationResult } from '../../functions/invocation.ts';
import type { ServiceError, ServiceResponse } from '../../gateway/protocols/gateway-service.ts';
import {
  describeLambdaError,
  lambdaResponse,
  plainFunctionName,
  readLambdaRequest,
} from '../../gateway/protocols/lambda.ts';
import { type ServiceServer, startServiceServer } from '../../gateway/protocols/service-server.ts';
import type { EventSources } from '../../mappings/event-sources.ts';
import type { DeployedStack } from '../../stack/deployed-stack.ts';
import type { FunctionSpec } from '../../stack/specs/function-spec.ts';
import type { ListedMapping } from '../../stack/template/listed-mappings.ts';

export interface LambdaServerDeps {
  readonly accessKeyId: string;
  readonly stack: () => Pick<DeployedStack, 'functions' | 'mappings' | 'createdAtMs' | 'updatedAtMs'>;
  readonly eventSources: Pick<EventSources, 'stateOf' | 'setEnabled'>;
  readonly invoke: (functionName: string, payload: string) => Promise<InvocationResult>;
}

/**
 * The default and maximum number of mappings per page.
 * @see https://docs.aws.amazon.com/lambda/latest/api/API_ListEventSourceMappings.html
 */
const PAGE = 100;

/** Describes the stack's functions and mappings, enables and disables mappings, and invokes functions synchronously. */
export function startLambdaServer({
  accessKeyId,
  stack,
  eventSources,
  invoke,
}: LambdaServerDeps): Promise<ServiceServer> {
  const describeMapping = (mapping: ListedMapping) => ({
    UUID: mapping.uuid,
    EventSourceArn: mapping.sourceArn,
    FunctionArn: mapping.functionArn,
    BatchSize: mapping.batchSize,
    State: mapping.isEnabled ? eventSources.stateOf(mapping.logicalId) : 'Disabled',
    StateTransitionReason: 'USER_INITIATED',
    LastModified: (stack().updatedAtMs ?? stack().createdAtMs) / 1000,
  });

  function listMappings(parameters: URLSearchParams): ServiceResponse | ServiceError {
    const { functions, mappings } = stack();
    const named = parameters.get('FunctionName');
    const name = named === null ? undefined : plainFunctionName(named);
    if (name !== undefined && !functions.some((each) => each.name === name)) return noFunction(name);
    const source = parameters.get('EventSourceArn');
    const found = mappings.filter(
      ({ functionName, sourceArn }) =>
        (name === undefined || functionName === name) && (source === null || sourceArn === source),
    );
    const from = Number(parameters.get('Marker') ?? 0);
    const to = from + Math.min(PAGE, Number(parameters.get('MaxItems') ?? PAGE));
    return lambdaResponse({
      EventSourceMappings: found.slice(from, to).map(describeMapping),
      ...(to < found.length && { NextMarker: String(to) }),
    });
  }

  function getMapping(uuid: string): ServiceResponse | ServiceError {
    const mapping = stack().mappings.find((each) => each.uuid === uuid);
    if (mapping === undefined)
      return { code: 'ResourceNotFoundException', message: 'The resource you requested does not exist.' };
    return lambdaResponse(describeMapping(mapping));
  }

  function updateMapping(uuid: string, body: string): ServiceResponse | ServiceError {
    const mapping = stack().mappings.find((each) => each.uuid === uuid);
    if (mapping === undefined) return getMapping(uuid);
    const enabled = /^\s*\{\s*"Enabled"\s*:\s*(true|false)\s*\}\s*$/.exec(body)?.[1];
    if (enabled === undefined) return invalid('the local emulator can update only Enabled');
    if (eventSources.stateOf(mapping.logicalId) === 'Disabling')
      return {
        code: 'ResourceInUseException',
        message: 'Cannot update the event source mapping because it is in use.',
      };
    const isUpdated = eventSources.setEnabled(mapping.logicalId, enabled === 'true');
    return isUpdated
      ? { ...lambdaResponse(describeMapping(mapping)), status: 202 }
      : invalid('the template disables this mapping');
  }

  function getFunction(name: string): ServiceResponse | ServiceError {
    const found = stack().functions.find((each) => each.name === name);
    return found === undefined ? noFunction(name) : lambdaResponse(describeFunction(found, stack()));
  }

  async function invokeFunction(name: string, payload: string): Promise<ServiceResponse | ServiceError> {
    if (!stack().functions.some((each) => each.name === name)) return noFunction(name);
    const result = await invoke(name, payload || '{}');
    if (result.kind === 'throttled') return { code: 'TooManyRequestsException', message: 'Rate Exceeded.' };
    if (result.kind === 'returned') return lambdaResponse(JSON.parse(result.payload));
    const response = lambdaResponse({ errorMessage: result.kind === 'timed-out' ? 'Task timed out' : result.reason });
    return { ...response, headers: [...response.headers, 'x-amz-function-error', 'Unhandled'] };
  }

  return startServiceServer({
    accessKeyId,
    describeError: describeLambdaError,
    handle(request) {
      const known = readLambdaRequest(request);
      switch (known?.action) {
        case undefined:
          return {
            code: 'UnknownOperationException',
            message: `the local emulator does not support ${request.method} ${request.path} of Lambda`,
          };
        case 'GetAccountSettings':
          // The default quota of an AWS account.
          return lambdaResponse({ AccountLimit: { ConcurrentExecutions: 1000, UnreservedConcurrentExecutions: 1000 } });
        case 'ListEventSourceMappings':
          return listMappings(known.parameters);
        case 'GetEventSourceMapping':
          return getMapping(known.uuid);
        case 'UpdateEventSourceMapping':
          return updateMapping(known.uuid, request.body.toString());
        case 'InvokeFunction':
          return invokeFunction(known.functionName, request.body.toString());
        case 'GetFunctionConfiguration':
          return getFunction(known.functionName);
      }
    },
  });
}

const invalid = (message: string): ServiceError => ({ code: 'InvalidParameterValueException', message });

const noFunction = (name: string): ServiceError => ({
  code: 'ResourceNotFoundException',
  message: `Function not found: ${name}`,
});

const describeFunction = (spec: FunctionSpec, stack: Pick<DeployedStack, 'createdAtMs' | 'updatedAtMs'>) => ({
  FunctionName: spec.name,
  FunctionArn: spec.arn,
  Runtime: 'nodejs26.x',
  Handler: spec.handler,
  Timeout: spec.timeoutMs / 1000,
  MemorySize: spec.memoryMb,
  Environment: { Variables: spec.environment },
  LoggingConfig: { LogFormat: spec.logFormat, LogGroup: spec.logGroup },
  LastModified: new Date(stack.updatedAtMs ?? stack.createdAtMs).toISOString().replace('Z', '+0000'),
  State: 'Active',
  LastUpdateStatus: 'Successful',
  Version: '$LATEST',
});
