/** Entry point of the dispatch function, which sends messages from the outbox table's stream to the outbox queue. */
import { readEnvironment } from '../environment.ts';
import { createDispatchFunction } from './outbox-functions.ts';
import { serveOutbox } from './serve-outbox.ts';

export const handler = serveOutbox('dispatch', readEnvironment('dispatch', process.env), createDispatchFunction);
