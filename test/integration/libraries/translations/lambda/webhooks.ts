import { defineSources, hmac, onceConsumer } from 'oncehook';
import { greeting } from './texts.ts';

export const sources = defineSources({
  shop: {
    provider: hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true }),
    on: { paid: async (_event, work) => void work.emit('mail', 'Jürgen') },
  },
});

export const consumer = onceConsumer(async () => console.log(`Text: ${greeting()}`));
