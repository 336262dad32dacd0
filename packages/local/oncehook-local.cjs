#!/usr/bin/env node
// The program that `npx oncehook start` runs. It reports an unsupported Node version before it starts the emulator, so
// it must use only syntax that old versions can parse.
'use strict';

const { enableCompileCache } = require('node:module');
const { join } = require('node:path');

const NEEDED = 26;

if (Number.parseInt(process.versions.node, 10) < NEEDED) {
  console.error(`oncehook: the local emulator needs Node ${NEEDED} or later; this is ${process.versions.node}`);
  process.exit(1);
}

// The compile cache is kept out of the shared temporary folder, where other users could plant code.
enableCompileCache(join(__dirname, '../.cache/oncehook-local'));
void import('./main.mjs');
