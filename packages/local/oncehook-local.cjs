#!/usr/bin/env node
// What `npx oncehook start` runs, plain enough for any Node: it names one that is too old, and starts the program.
'use strict';

const { enableCompileCache } = require('node:module');
const { join } = require('node:path');

const NEEDED = 22;

if (Number(process.versions.node.split('.')[0]) < NEEDED) {
  console.error(`oncehook: the local emulator needs Node ${NEEDED} or later; this is ${process.versions.node}`);
  process.exit(1);
}

// Not in the folder for temporary files, where other users could leave code for us.
enableCompileCache?.(join(__dirname, '../.cache/oncehook-local'));
void import('./main.mjs');
