/** Connects a script to DATABASE_URL, or else to the database that `npm start` last used. */
import { existsSync } from 'node:fs';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Pool } from 'pg';
import { connectionSettings } from '../lambda/connection.ts';
import { readTextFile } from './cli/text-file.ts';

const secretsFile = '.oncehook/secrets.json';
const saved: { databaseUrl?: string } = existsSync(secretsFile) ? JSON.parse(readTextFile(secretsFile)) : {};
const databaseUrl = process.env['DATABASE_URL'] ?? saved.databaseUrl;
if (!databaseUrl) {
  console.error('Set DATABASE_URL, or run npm start first.');
  process.exit(1);
}

export const ledger = drizzle(new Pool({ ...connectionSettings(databaseUrl), allowExitOnIdle: true }));
