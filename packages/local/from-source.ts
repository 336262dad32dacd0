/** What `oncehook start` runs in a clone. The package has `oncehook-local.cjs` in its place. */
import './require-node.cjs';
import './main.ts';
