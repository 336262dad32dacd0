import { Hono } from 'hono';
import { HTTPException } from 'hono/http-exception';
import type { Clock } from '../../../lambda/core/ports.ts';
import { toIso } from '../../../lambda/core/time.ts';
import type { Deployment } from '../../aws/deployment.ts';
import { asOptions, suggest } from '../../base/suggest.ts';
import type { ActionResult, EventRow, PauseState, WaitingEvents, WaitingMessages } from '../../base/views.ts';
import {
  createParkMessage,
  createRetryMessage,
  inOrderOf,
  type MessageAction,
  type MessageCommand,
  requireMessageControl,
  skipOfMessage,
} from '../../events/waiting/control-messages.ts';
import { createPark, createRetry, openControl, type WaitingAction } from '../../events/waiting/control-waiting.ts';
import { obstacleOf, selectWaiting } from '../../events/waiting/select-waiting.ts';
import { describeUnheld, pauseWorker, readPause, resumeWorker } from '../../pause/pause.ts';
import { resumeCommand } from '../../pause/pause-topic.ts';
import { type EventServices, openEventServices } from '../../records/event-services.ts';
import { splitKey, summaryOf } from '../../records/event-summary.ts';
import { slotOf } from '../../records/messages.ts';
import type { EventFilter } from '../../records/search-history.ts';
import { findEvent } from '../../records/show-event.ts';
import { findMatchingMessages, findMessagesBeside } from '../../records/unfinished-messages.ts';
import { createPace, DEFAULT_RATE } from '../../toolkit/pace.ts';
import { eventLinks } from '../event-links.ts';
import { EVENT, PARK, PAUSE, parse, parseBody, RETRY, SEARCH } from './input.ts';

/** The most events that one request can select, so that retrying them takes under a minute. The CLI has no limit. */
const MAX_SELECTED = 1000;

/** The console's routes for `events retry`, `events park`, `pause` and `resume`, and for the commands that it only suggests. */
export function controlRoutes(connect: () => Promise<{ readonly deployment: Deployment }>, clock: Clock): Hono {
  const app = new Hono();
  const open = async (command: 'retry' | 'park') =>
    openControl(await openEventServices((await connect()).deployment, clock), command);
  async function openMessages(): Promise<EventServices> {
    const services = await openEventServices((await connect()).deployment, clock);
    await requireMessageControl(services);
    return services;
  }

  app.get('/event-links', async (c) => {
    const { source, eventId } = parse(EVENT, c.req.query());
    return c.json(eventLinks(source, eventId, (await connect()).deployment.dashboardUrl));
  });
  app.get('/waiting-events', async (c) => {
    const filter = filterOf(c.req.query());
    const commands = commandsFor(filter, 'events');
    const events: EventRow[] = [];
    for await (const event of selectWaiting(await open('retry'), filter)) {
      if (obstacleOf(event) !== undefined) continue;
      if (events.length === MAX_SELECTED) return c.json<WaitingEvents>({ events, commands, isTruncated: true });
      events.push(summaryOf(event));
    }
    return c.json<WaitingEvents>({ events, commands, isTruncated: false });
  });
  for (const command of ['retry', 'park'] as const) {
    app.get(`/waiting-messages/${command}`, async (c) => {
      const { messageStatus: _, ...filter } = filterOf(c.req.query());
      const selected = await selectOfFailed(command, await openMessages(), filter);
      return c.json<WaitingMessages>({ ...selected, commands: commandsFor(filter, 'messages') });
    });
  }
  app.post('/retry', async (c) => {
    const { keys, queue } = await parseBody(RETRY, c.req);
    if (queue !== undefined)
      return c.json(await actOnMessages('retry', await openMessages(), keys, createRetryMessage));
    const services = await open('retry');
    return c.json(await actOnEach(services, keys, createRetry(services, createPace(clock, DEFAULT_RATE))));
  });
  app.post('/park', async (c) => {
    const { keys, queue, ...decision } = await parseBody(PARK, c.req);
    if (queue !== undefined) {
      const createAction = (services: EventServices) => createParkMessage(services, decision);
      return c.json(await actOnMessages('park', await openMessages(), keys, createAction));
    }
    const services = await open('park');
    return c.json(await actOnEach(services, keys, createPark(services, decision)));
  });

  app.get('/pause', async (c) => {
    const { deployment } = await connect();
    const pauses = await (await deployment.inbox()).readPauses();
    const topics = pauses.map((each) => ({ ...each, resume: resumeCommand(each.topic) }));
    return c.json<PauseState>({ ...(await readPause(deployment)), topics, unheld: await describeUnheld(deployment) });
  });
  app.post('/pause', async (c) => {
    const decision = await parseBody(PAUSE, c.req);
    return c.json({ runningMs: await pauseWorker((await connect()).deployment, clock, decision) });
  });
  app.post('/resume', async (c) => c.json({ wasPaused: await resumeWorker((await connect()).deployment, clock) }));
  return app;
}

/** The options with which a command selects the same waiting events. */
function selectionOptions({ source, tenant, type, tag, from, to }: EventFilter): string {
  const [first, last] = [from, to].map((at) => (at === undefined ? undefined : toIso(at)));
  const options = asOptions({ source, tenant, type, tag, from: first, to: last });
  return options.length === 0 ? '--all' : options.join(' ');
}

async function actOnEach(
  services: EventServices,
  keys: readonly string[],
  act: WaitingAction,
): Promise<readonly ActionResult[]> {
  const results: ActionResult[] = [];
  for (const key of new Set(keys)) {
    const { source, eventId } = splitKey(key);
    const event = key.includes('#') ? await findEvent(services, source, eventId) : undefined;
    results.push(event === undefined ? { key, ok: false, message: 'not found' } : await act(event));
  }
  return results;
}

/** Suggests nothing if the commands lack one of the filters, because they would select more than the page shows. */
function commandsFor(filter: EventFilter, items: 'events' | 'messages'): WaitingEvents['commands'] {
  if (filter.release !== undefined || (items === 'messages' && filter.status !== undefined)) return undefined;
  const options = `${items === 'messages' ? '--messages ' : ''}${selectionOptions(filter)}`;
  return { retry: suggest(`events retry ${options}`), park: suggest(`events park ${options} --reason TEXT`) };
}

function filterOf(query: unknown) {
  const { q, ...filter } = parse(SEARCH, query);
  if (q === undefined) return filter;
  throw new HTTPException(400, { message: 'Select waiting events with filters, not with a search.' });
}

/**
 * Selects the unfinished messages of the matching events that have a failed one. A park by tag covers every event with
 * that tag, because it must stop all of a customer's messages.
 */
async function selectOfFailed(
  command: MessageCommand,
  services: EventServices,
  filter: EventFilter,
): Promise<Omit<WaitingMessages, 'commands'>> {
  const now = services.clock.now();
  // A backlog that waits for slots cannot be retried, and must not fill the selection.
  const failed = (await findMatchingMessages(services, filter, 'attempted')).filter(({ status, inbox }) =>
    command === 'retry'
      ? status === 'failed' && slotOf(inbox, now) === undefined
      : status === 'failed' || (status === 'emitted' && filter.tag !== undefined),
  );
  const first = failed.slice(0, MAX_SELECTED).map(({ id }) => id);
  const ids = (await findMessagesBeside(services, first))
    .filter((message) => skipOfMessage(command, message, now) === undefined)
    .map(({ id }) => id);
  return { ids, isTruncated: failed.length > MAX_SELECTED };
}

async function actOnMessages(
  command: MessageCommand,
  services: EventServices,
  ids: readonly string[],
  createAction: (services: EventServices) => MessageAction,
): Promise<readonly ActionResult[]> {
  const act = createAction(services);
  const results = new Map(ids.map((key) => [key, { key, ok: false, message: 'it is finished, or was not found' }]));
  for (const message of inOrderOf(command, await findMessagesBeside(services, ids))) {
    const { id: key } = message;
    if (!results.has(key)) continue;
    const skip = skipOfMessage(command, message, services.clock.now()) ?? (await act(message));
    results.set(key, { key, ok: skip === undefined, message: skip?.why ?? 'done' });
  }
  return [...results.values()];
}
