/** Pauses and resumes the consumer's topics; see `lambda/core/inbox/topic-pause.ts`. */
import { EVERY_TOPIC, findPause, type TopicPause } from '../../lambda/core/inbox/topic-pause.ts';
import { type EpochMs, toIso } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Deployment } from '../aws/deployment.ts';
import { printable, shellWord } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import { describeOtherReader } from '../records/unfinished-messages.ts';
import type { AuditInfo } from '../toolkit/confirm.ts';

export const nameOfTopic = (topic: string): string =>
  topic === EVERY_TOPIC ? 'Every topic' : `Topic ${printable(topic)}`;

export const resumeCommand = (topic: string): string => suggest(`resume --topic ${shellWord(topic)}`);

export const describeTopicPause = ({ topic, by, at, reason }: TopicPause): string =>
  `${nameOfTopic(topic)} is paused ${printable(`by ${by} since ${at} (${reason})`)}. Its messages wait until you run: ${resumeCommand(topic)}`;

/**
 * @returns Whether the consumer is known to have the topic. One that is a single function lists none.
 * @throws UserError if the pause would stop nothing.
 */
export async function pauseTopic(
  deployment: Deployment,
  topic: string,
  decision: AuditInfo,
  now: EpochMs,
): Promise<boolean> {
  const refuse = (why: string): never => {
    throw new UserError(`Nothing was paused, because ${why}.`);
  };
  const otherReader = await describeOtherReader({ deployment });
  if (otherReader !== undefined) refuse(`only the consumer's messages can be, and ${otherReader}`);
  const topics = topic === EVERY_TOPIC ? [topic] : await deployment.topics();
  if (topics?.includes(topic) === false)
    refuse(`the consumer has no topic "${printable(topic)}". Pass '*', or one of: ${printable(topics.join(', '))}`);

  const inbox = await deployment.inbox();
  const earlier = (await inbox.readPauses()).find((each) => each.topic === topic);
  await inbox.savePause(topic, { ...decision, at: earlier?.at ?? toIso(now) });
  return topics !== undefined;
}

/** Ends the pause with exactly this name, so that ending `*` does not end one that someone made for another reason. */
export async function resumeTopic(
  deployment: Deployment,
  topic: string,
  now: EpochMs,
): Promise<{ readonly wasPaused: boolean; readonly isPaused: boolean; readonly left: readonly TopicPause[] }> {
  const inbox = await deployment.inbox();
  const before = await inbox.readPauses();
  const left = before.filter((each) => each.topic !== topic);
  const wasPaused = left.length < before.length;
  if (wasPaused) await inbox.savePause(topic, now);
  return { wasPaused, isPaused: topic === EVERY_TOPIC ? left.length > 0 : findPause(left, topic) !== undefined, left };
}
