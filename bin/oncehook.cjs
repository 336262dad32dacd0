#!/usr/bin/env node
// What `npx oncehook` runs, plain enough for any Node: it names one that is too old, and starts the program.
'use strict';

require('./require-node.cjs');
const { enableCompileCache } = require('node:module');
const { join } = require('node:path');

// Most of a short command's time is compiling. Not in the folder for temporary files, where other users could leave code for us.
// Node 20 cannot.
if (enableCompileCache) enableCompileCache(join(__dirname, '../node_modules/.cache/node'));
const program = './oncehook.ts';
if (program.endsWith('.ts') && /[\\/]node_modules[\\/]/.test(__dirname)) {
  console.error(
    'Oncehook was installed from git without being built. Reinstall it with npm and without --ignore-scripts, or install the tarballs. See docs/guides/getting-started.md.',
  );
  process.exit(1);
}
void import(program);
