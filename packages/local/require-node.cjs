// In a clone, the emulator runs from its source, whose module hooks fail on Node 22, and the tests use the features of
// Node 24. The packed emulator does not load this file, which must use only syntax that old versions can parse.
'use strict';

require('./require-platform.cjs');

const NEEDED = 24;

if (Number.parseInt(process.versions.node, 10) < NEEDED) {
  console.error(
    `oncehook: in a clone, the local emulator and the tests need Node ${NEEDED} or later, and this is ${process.versions.node}. Run npm ci, which installs it in the clone, and start the command with npm or npx. Or install it from nodejs.org.`,
  );
  process.exit(1);
}
