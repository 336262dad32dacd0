/**
 * Overrides template values that have no Oncehook setting, so that a run finishes in minutes on two cores. A killed
 * consumer's messages and the keeper's undeleted dead letters reappear within seconds, and few batches
 * are consumed concurrently.
 */
import { basename } from 'node:path';
import type { StackSource } from '../../../packages/local/stack/synth/stack-source.ts';
import { type Resource, recordOf, type Template } from '../../../packages/local/stack/template/template.ts';

export interface Scale {
  /** The timeout of the consumer and the keeper. The consumer's leases are one second longer. */
  readonly consumerSeconds: number;
  /** The visibility timeout of the outbox queue and the DLQs. It must be at least `consumerSeconds`. */
  readonly outboxHiddenSeconds: number;
  /**
   * The events queue's visibility timeout.
   *
   * @default six times the work function's timeout
   */
  readonly eventsHiddenSeconds?: number;
}

/** The consumer's maximum concurrency. Two is the lowest value that Lambda accepts. */
const CONSUMER_CONCURRENCY = 2;

export const scaledDown = (stack: StackSource, scale: Scale): StackSource => ({
  watch: stack.watch,
  async build() {
    const { template, ...rest } = await stack.build();
    return { ...rest, template: scaleDown(template, scale) };
  },
});

/** @throws Error if a resource is not found, because the run would otherwise wait for minutes. */
function scaleDown(template: Template, scale: Scale): Template {
  const { consumerSeconds, outboxHiddenSeconds, eventsHiddenSeconds } = scale;
  const resources = new Map(template.resources);
  const set = (logicalId: string | undefined, property: string, value: unknown): void => {
    const resource = logicalId === undefined ? undefined : resources.get(logicalId);
    if (resource === undefined) throw new Error(`cannot scale down ${property}: the resource is not in the stack`);
    resources.set(resource.logicalId, { ...resource, properties: { ...resource.properties, [property]: value } });
  };
  const queueOf = (output: string): string => String(recordOf(template.outputs.get(output))['Ref']);
  const functionOf = (bundle: string): string | undefined =>
    [...resources.values()].find((each) => runsBundle(each, bundle))?.logicalId;

  const consumer = functionOf('consume');
  const isItsMapping = ({ type, properties }: Resource): boolean =>
    type === 'AWS::Lambda::EventSourceMapping' && recordOf(properties['FunctionName'])['Ref'] === consumer;
  for (const each of [consumer, functionOf('keep')]) set(each, 'Timeout', consumerSeconds);
  set([...resources.values()].find(isItsMapping)?.logicalId, 'ScalingConfig', {
    MaximumConcurrency: CONSUMER_CONCURRENCY,
  });
  for (const output of ['OutboxQueueUrl', 'OutboxDlqUrl', 'EventsDlqUrl'])
    set(queueOf(output), 'VisibilityTimeout', outboxHiddenSeconds);
  if (eventsHiddenSeconds !== undefined) set(queueOf('EventsQueueUrl'), 'VisibilityTimeout', eventsHiddenSeconds);
  return { ...template, resources };
}

const runsBundle = ({ type, metadata }: Resource, bundle: string): boolean =>
  type === 'AWS::Lambda::Function' && basename(String(metadata['aws:asset:path'])) === bundle;
