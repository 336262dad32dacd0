/** Ends the jobs whose webhook has not come. Each gets its own message, so one that fails delays no other. */
import { type Handler, type MessageHandler, RetryLater, type Tick, tables, type Work } from 'oncehook';
import { cancelJob, findJob } from './job-api.ts';
import { type Job, readJob, settle } from './settle-job.ts';
import { WRITTEN_OFF, writeOff } from './write-off.ts';

/** One commit holds 99 writes and messages, and `startChecks` makes one of each for a job. */
const [BATCH_SIZE, MAX_BATCHES] = [45, 90];

/** Yields the jobs that have this status, and a deadline in this period. */
export async function* listJobs(work: Work, status: Job['status'], fromMs: number, toMs: number) {
  let ExclusiveStartKey: Record<string, unknown> | undefined;
  do {
    const page = await work.query({
      TableName: tables.jobs,
      IndexName: 'byStatus',
      KeyConditionExpression: '#status = :status AND deadlineMs BETWEEN :from AND :to',
      ExpressionAttributeNames: { '#status': 'status' },
      ExpressionAttributeValues: { ':status': status, ':from': fromMs, ':to': toMs },
      ExclusiveStartKey,
    });
    yield* page.Items;
    ExclusiveStartKey = page.LastEvaluatedKey;
  } while (ExclusiveStartKey);
}

export const inBatches = (jobIds: string[]): string[][] =>
  Array.from({ length: Math.ceil(jobIds.length / BATCH_SIZE) }, (_, n) =>
    jobIds.slice(n * BATCH_SIZE, (n + 1) * BATCH_SIZE),
  );

/** The next tick takes the jobs that do not fit into this one. */
export const findOverdue: Handler<Tick> = async ({ body }, work) => {
  const overdue: string[] = [];
  for await (const { jobId, hasCheck } of listJobs(work, 'open', 0, Date.parse(body.time))) {
    if (!hasCheck) overdue.push(jobId);
    if (overdue.length === BATCH_SIZE * MAX_BATCHES) break;
  }
  for (const jobIds of inBatches(overdue)) work.emit('jobs.overdue', { jobIds });
  return { overdue: overdue.length };
};

export const startChecks: MessageHandler<{ jobIds: string[] }> = async ({ payload }, work) => {
  // A check is retried until it succeeds or is parked. Without the mark, each tick of an outage would add another.
  const mark = { UpdateExpression: 'SET hasCheck = :true', ExpressionAttributeValues: { ':true': true } };
  for (const jobId of payload.jobIds) {
    const item = { TableName: tables.jobs, Key: { jobId } };
    // Several ticks list the same job while this consumer is paused.
    if ((await work.get({ ...item, attributes: ['hasCheck'] }))?.hasCheck) continue;
    work.write({ Update: { ...item, ...mark } });
    work.emit('job.overdue', { jobId });
  }
};

/** Both calls are safe to repeat, so they need no step. */
export const checkJob: MessageHandler<{ jobId: string }> = async ({ payload }, work) => {
  const job = await readJob(work, payload.jobId);
  if (job.status !== 'open') return;
  if (WRITTEN_OFF.has(job.jobId)) return writeOff(work, job.jobId);
  if (job.deadlineMs > Date.now()) throw new RetryLater(300, 'A late start has moved the deadline.');

  const report = (await findJob(job.jobId, job.providerId)) ?? { state: 'failed' };
  await settle(work, job, report.state === 'running' ? await cancelJob(report) : report);
};
