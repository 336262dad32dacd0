// The `prepare` script. It does nothing in a checkout. When npm installs Oncehook from a git URL, it runs `npm install`
// in a temporary clone with this variable set, and then packs that clone.
'use strict';

if (process.env._PACOTE_NO_PREPARE_) {
  require('../bin/require-node.cjs');
  void import('./build-git-package.ts');
}
