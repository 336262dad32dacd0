/** Entry point of the sweep function, which runs every minute and sends the outbox messages that the stream missed. */
import { readEnvironment } from '../environment.ts';
import { createSweepFunction } from './outbox-functions.ts';
import { serveOutbox } from './serve-outbox.ts';

export const handler = serveOutbox('sweep', readEnvironment('sweep', process.env), createSweepFunction);
