import {
  GetFunctionConfigurationCommand,
  type LambdaClient,
  ListEventSourceMappingsCommand,
  UpdateEventSourceMappingCommand,
} from '@aws-sdk/client-lambda';
import { sdkError } from '../protocol.ts';

const SETTLES_TO: Readonly<Record<string, string>> = {
  Enabling: 'Enabled',
  Disabling: 'Disabled',
  Updating: 'Enabled',
};

/**
 * A fake Lambda client for the worker's event source mapping. A change takes three reads to settle, and further changes
 * are rejected until then.
 */
export function aWorkerMapping() {
  let reads = 0;
  const mapping = {
    state: 'Enabled',
    lambda: { send } as Pick<LambdaClient, 'send'>,
  };
  async function send(command: object): Promise<object> {
    const settled = SETTLES_TO[mapping.state];
    if (command instanceof GetFunctionConfigurationCommand) return { Timeout: 120 };
    if (command instanceof ListEventSourceMappingsCommand) {
      reads = settled === undefined ? 0 : reads + 1;
      if (settled !== undefined && reads > 3) mapping.state = settled;
      const ofQueue = (name: string, State: string) => ({
        UUID: name,
        EventSourceArn: `arn:aws:sqs:us-east-1:1:${name}`,
        State,
      });
      return { EventSourceMappings: [ofQueue('other-events', 'Enabled'), ofQueue('events', mapping.state)] };
    }
    if (!(command instanceof UpdateEventSourceMappingCommand) || command.input.UUID !== 'events')
      throw new Error('unexpected request');
    if (settled !== undefined) throw sdkError('ResourceInUseException');
    mapping.state = command.input.Enabled === true ? 'Enabling' : 'Disabling';
    reads = 0;
    return {};
  }
  return mapping;
}
