/** The `[source] <id>` arguments with which a command names one event. */
import type { Command } from 'commander';
import type { EventServices } from './event-services.ts';
import type { KnownEvent } from './event-summary.ts';
import { requireEvent, requireEventOfAnySource } from './show-event.ts';

export interface EventName {
  /** `undefined` stands for every source. */
  readonly source: string | undefined;
  readonly id: string;
}

const SOURCE = 'source name, which can be omitted';

/** Adds the arguments of a command that always names an event. */
export const withEventArguments = (command: Command, source: string = SOURCE): Command =>
  command.usage('[options] [source] <id>').argument('<source>', source).argument('[id]', 'event ID');

/** Adds the arguments of a command that takes either an event or filters. */
export const withOptionalEventArguments = (command: Command): Command =>
  command.argument('[source]', SOURCE).argument('[id]', 'event ID');

/** Reads the arguments. One argument is an ID. */
export function eventNameOf(first: string, second: string | undefined): EventName;
export function eventNameOf(first: string | undefined, second: string | undefined): EventName | undefined;
export function eventNameOf(first: string | undefined, second: string | undefined): EventName | undefined {
  if (first === undefined) return undefined;
  return second === undefined ? { source: undefined, id: first } : { source: first, id: second };
}

/** @throws UserError unless exactly one event matches. */
export const requireNamedEvent = (services: EventServices, { source, id }: EventName): Promise<KnownEvent> =>
  source === undefined ? requireEventOfAnySource(services, id) : requireEvent(services, source, id);
