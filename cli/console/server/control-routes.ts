import { Hono } from 'hono';
import { HTTPException } from 'hono/http-exception';
import type { Clock } from '../../../lambda/core/ports.ts';
import { toIso } from '../../../lambda/core/time.ts';
import type { Deployment } from '../../aws/deployment.ts';
import { shellWord } from '../../base/printable.ts';
import { suggest } from '../../base/suggest.ts';
import type { ActionResult, EventRow, PauseState, WaitingEvents } from '../../base/views.ts';
import { createPark, createRetry, openControl, type WaitingAction } from '../../events/control-waiting.ts';
import { obstacleOf, selectWaiting } from '../../events/select-waiting.ts';
import { describeUnheld, pauseWorker, readPause, resumeWorker } from '../../pause/pause.ts';
import { type EventServices, openEventServices } from '../../records/event-services.ts';
import { splitKey, summaryOf } from '../../records/event-summary.ts';
import type { EventFilter } from '../../records/search-history.ts';
import { findEvent } from '../../records/show-event.ts';
import { requireAuditInfo } from '../../toolkit/confirm.ts';
import { createPace, DEFAULT_RATE } from '../../toolkit/pace.ts';
import { PARK, PAUSE, parse, parseBody, RETRY, SEARCH } from './input.ts';

/** The most events that one request can select, so that retrying them takes under a minute. The CLI has no limit. */
const MAX_SELECTED = 1000;

/** The console's routes for `events retry`, `events park`, `pause` and `resume`. */
export function controlRoutes(connect: () => Promise<{ readonly deployment: Deployment }>, clock: Clock): Hono {
  const app = new Hono();
  const open = async (command: 'retry' | 'park') =>
    openControl(await openEventServices((await connect()).deployment, clock), command);

  app.get('/waiting-events', async (c) => {
    const { q, ...filter } = parse(SEARCH, c.req.query());
    if (q !== undefined)
      throw new HTTPException(400, { message: 'Select waiting events with filters, not with a search.' });
    const options = asOptions(filter);
    const commands = {
      retry: suggest(`events retry ${options}`),
      park: suggest(`events park ${options} --reason TEXT`),
    };
    const events: EventRow[] = [];
    for await (const event of selectWaiting(await open('retry'), filter)) {
      if (obstacleOf(event) !== undefined) continue;
      if (events.length === MAX_SELECTED) return c.json<WaitingEvents>({ events, commands, isTruncated: true });
      events.push(summaryOf(event));
    }
    return c.json<WaitingEvents>({ events, commands, isTruncated: false });
  });
  app.post('/retry', async (c) => {
    const { keys } = await parseBody(RETRY, c.req);
    const services = await open('retry');
    return c.json(await actOnEach(services, keys, createRetry(services, createPace(clock, DEFAULT_RATE))));
  });
  app.post('/park', async (c) => {
    const { keys, ...decision } = await parseBody(PARK, c.req);
    requireAuditInfo(decision);
    const services = await open('park');
    return c.json(await actOnEach(services, keys, createPark(services, decision)));
  });

  app.get('/pause', async (c) => {
    const { deployment } = await connect();
    return c.json<PauseState>({ ...(await readPause(deployment)), unheld: await describeUnheld(deployment) });
  });
  app.post('/pause', async (c) => {
    const decision = await parseBody(PAUSE, c.req);
    requireAuditInfo(decision);
    return c.json({ runningMs: await pauseWorker((await connect()).deployment, clock, decision) });
  });
  app.post('/resume', async (c) => c.json({ wasPaused: await resumeWorker((await connect()).deployment, clock) }));
  return app;
}

/** The options with which a command selects the same waiting events. */
function asOptions({ source, type, from, to }: EventFilter): string {
  const values = {
    source,
    type,
    from: from === undefined ? undefined : toIso(from),
    to: to === undefined ? undefined : toIso(to),
  };
  const options = Object.entries(values).flatMap(([flag, value]) =>
    value === undefined ? [] : `--${flag} ${shellWord(value)}`,
  );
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
