/** Sends an event, as a project's test does. */
import { testReceiver } from 'oncehook-local/testing';
import { consumer, sources } from './lambda/webhooks.ts';

const receiver = await testReceiver({ sources, consumer });
await receiver.send('shop', { id: 'evt_1', type: 'paid' });
await receiver.drain();
await receiver.close();
