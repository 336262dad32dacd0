import type { SQSClient } from '@aws-sdk/client-sqs';
import { createClient } from '../adapters/sdk-client.ts';
import { systemClock } from '../adapters/system.ts';
import type { Targets } from '../core/publication.ts';
import { readTargetsConfig } from '../environment.ts';
import { createBuses } from '../extensions/publish/adapters/buses.ts';
import { EventBridgeClient } from '../extensions/publish/adapters/eventbridge-client.ts';
import { createTargets } from '../extensions/publish/adapters/targets.ts';

/** Defined by the bundler for a receiver without targets, or without a bus, which removes the code that it does not need. */
declare const ONCEHOOK_OMIT_TARGETS: true | undefined;
declare const ONCEHOOK_OMIT_BUS: true | undefined;

/** Connects the targets of `publish`. Returns `undefined` if the receiver has none. */
export const connectTargets = (sqs: Pick<SQSClient, 'send'>, requestTimeoutMs = 3000): Targets | undefined =>
  typeof ONCEHOOK_OMIT_TARGETS === 'boolean'
    ? undefined
    : createTargets(
        readTargetsConfig(process.env),
        sqs,
        typeof ONCEHOOK_OMIT_BUS === 'boolean'
          ? undefined
          : createBuses(createClient(EventBridgeClient, 'EVENTBRIDGE', requestTimeoutMs), systemClock),
        systemClock,
      );
