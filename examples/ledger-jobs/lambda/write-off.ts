/** Gives up on a job that its check cannot end, or whose output is lost. */
import { tables, type Work } from 'oncehook';
import { grantIn } from './ledger.ts';
import { readJob } from './settle-job.ts';

/** Add the job's ID, deploy, and redrive its parked message. */
export const WRITTEN_OFF = new Set<string>([]);

/** Repays what the job still holds, and closes it as failed, so that no report or repair pays again. */
export async function writeOff(work: Work, jobId: string): Promise<void> {
  const { accountId, status, credits, charged = 0 } = await readJob(work, jobId);
  work.write({
    Update: {
      TableName: tables.jobs,
      Key: { jobId },
      UpdateExpression: 'SET #status = :failed, seconds = :zero, charged = :zero',
      ExpressionAttributeNames: { '#status': 'status' },
      ExpressionAttributeValues: { ':failed': 'failed', ':zero': 0 },
    },
  });
  const held = status === 'open' ? credits : charged;
  if (held > 0) await grantIn(work, { accountId, requestId: `job:${jobId} write-off`, credits: held });
}
