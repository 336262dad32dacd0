import { Duration } from 'aws-cdk-lib/core';
import type { Construct } from 'constructs';
import { writeEnvironment } from '../../lambda/environment.ts';
import { runEveryMinute } from '../resources/every-minute.ts';
import { FunctionWithRole } from '../resources/function-with-role.ts';
import { sweepGrants } from '../resources/grants.ts';
import type { OutboxQueues } from '../resources/outbox-queues.ts';
import type { FunctionProps } from '../resources/part-props.ts';

/** Less than a minute, so that each run ends before the next one starts. */
const TIMEOUT = Duration.seconds(50);

/** A run holds 16 table pages of 1 MB each in memory, plus the messages built from them. */
const MEMORY_MB = 512;

/**
 * The function that runs once a minute and sends the messages that the stream missed. It has no reserved concurrency,
 * which a new account's quota would not allow. At worst, two concurrent runs send a message twice.
 */
export class SweepFunction extends FunctionWithRole {
  constructor(scope: Construct, id: string, { settings, storage, queues }: FunctionProps<OutboxQueues>) {
    super(scope, id, {
      settings,
      bundle: 'sweep',
      description: 'Oncehook: sends messages of the outbox that are overdue',
      timeout: TIMEOUT,
      memoryMb: MEMORY_MB,
      environment: writeEnvironment('sweep', { ...settings, ...storage.environment, ...queues.environment }),
      grants: sweepGrants(storage, queues),
    });
    runEveryMinute(this, 'Oncehook: sweeps the outbox');
  }
}
