// The `prepare` script. It does nothing in a checkout. When npm installs Oncehook from a git URL, npm runs
// `npm install` in a temporary clone with `_PACOTE_NO_PREPARE_` set, and then packs that clone.
'use strict';

if (process.env._PACOTE_NO_PREPARE_) {
  require('../bin/require-node.cjs');
  void import('./build-git-package.ts');
}
