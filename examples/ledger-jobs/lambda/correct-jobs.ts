/** Corrects a wrong price, also for the jobs that a check has settled. A repair does not select a consumer's writes. */
import { type Handler, type MessageHandler, type Topics, tables } from 'oncehook';
import { inBatches, listJobs } from './check-jobs.ts';
import { grantIn } from './ledger.ts';
import { priceOf, readJob } from './settle-job.ts';

/** Creates a repair that applies the current `priceOf` to each succeeded job whose deadline was in the period. */
export const correctJobs =
  (from: string, to: string): Handler =>
  async (_event, work) => {
    const found: string[] = [];
    for await (const { jobId } of listJobs(work, 'succeeded', Date.parse(from), Date.parse(to))) found.push(jobId);
    for (const jobIds of inBatches(found)) work.emit('jobs.repriced', { jobIds });
    return { jobs: found.length };
  };

export const startCorrections: MessageHandler<Topics['jobs.repriced']> = async ({ payload }, work) => {
  for (const jobId of payload.jobIds) work.emit('job.repriced', { jobId });
};

/** Adds the difference from the stored charge, so a second message for a job changes nothing. */
export const correctJob: MessageHandler<Topics['job.repriced']> = async ({ id, payload: { jobId } }, work) => {
  const job = await readJob(work, jobId);
  const { accountId, seconds = 0, charged = 0 } = job;
  const price = priceOf(job, seconds);
  // A job can be written off after it was listed, and must not then pay a minimum fee.
  if (job.status !== 'succeeded' || price === charged) return;

  const set = { UpdateExpression: 'SET charged = :price', ExpressionAttributeValues: { ':price': price } };
  work.write({ Update: { TableName: tables.jobs, Key: { jobId }, ...set } });
  await grantIn(work, { accountId, requestId: `job:${jobId} correction ${id}`, credits: charged - price });
};
