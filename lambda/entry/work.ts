/** Entry point of the work function, which processes messages from the events queue. */

import { sources } from '#entry';
import { createDynamoClient } from '../adapters/dynamodb/client.ts';
import { createKeyRecord } from '../adapters/dynamodb/key-record.ts';
import { createWindowRecorder } from '../adapters/dynamodb/window-record.ts';
import { createBodyStore } from '../adapters/s3/body-store.ts';
import { mapStack } from '../adapters/source-map.ts';
import { createSqsClient } from '../adapters/sqs/client.ts';
import { systemChance, systemClock } from '../adapters/system.ts';
import { createLog } from '../adapters/telemetry/log.ts';
import { createTelemetry } from '../adapters/telemetry/telemetry.ts';
import { METRICS } from '../contract.ts';
import { SELF_TEST_SOURCE } from '../core/self-test.ts';
import { readEnvironment, readHistoryConfig } from '../environment.ts';
import { ruleKeysOf } from '../identity/removed-key.ts';
import { rehearseQueuedEvent } from './rehearse.ts';
import { serve } from './serve.ts';
import { connectTargets } from './targets.ts';
import { warmUp } from './warm-up.ts';
import { withSelfTest } from './with-self-test.ts';
import { createWorkFunction } from './work-function.ts';

const config = readEnvironment('work', process.env);
const telemetry = createTelemetry(config.metricNamespace, 'events-queue');
const bodies = createBodyStore(config.bodiesBucket);
const history = readHistoryConfig(process.env);
const onOverdue = (value: number): void =>
  createLog(config.metricNamespace).measure([{ name: METRICS.historyOverdueMs, value }]);
const sqs = createSqsClient();
const dynamodb = createDynamoClient();
const parts = {
  sources,
  telemetry,
  clock: systemClock,
  chance: systemChance,
  mapStack,
  dynamodb,
  recordWindow: createWindowRecorder(dynamodb, config, systemClock),
  loadRuleKeys: createKeyRecord(dynamodb, config.inboxTable, ruleKeysOf(sources), telemetry),
  sqs,
  targets: connectTargets(sqs),
  bodies,
  history: history === undefined ? undefined : { ...history, objects: bodies, onOverdue },
};
const work = createWorkFunction(config, parts);

await warmUp(telemetry, [parts.recordWindow, () => rehearseQueuedEvent(createWorkFunction, config, history)]);

export const handler = serve(
  withSelfTest(work, {
    name: 'work',
    config,
    parts,
    create: createWorkFunction,
    // Matches only the start of the envelope, which Oncehook writes, so a provider's payload cannot pass as a
    // self-test.
    isSynthetic: ({ body = '' }) => body.startsWith(`{"v":1,"source":"${SELF_TEST_SOURCE}"`),
  }),
  telemetry,
);
