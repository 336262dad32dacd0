/** Writes the event that the hourly schedule sends, for `npm run catch-up`. */
import { mkdirSync, writeFileSync } from 'node:fs';

const event = { id: crypto.randomUUID(), type: 'catch-up', time: new Date(), hours: 24 };
mkdirSync('.oncehook', { recursive: true });
writeFileSync('.oncehook/tick.json', JSON.stringify(event));
