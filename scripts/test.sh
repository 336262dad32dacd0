# `npm test`, which puts node_modules/.bin on the PATH. Its arguments go to Vitest.
set -e

# With `ignore-scripts`, npm has not run `pretest`.
node bin/require-node.cjs

node test/unit/imports/check-clone.ts
npm run --silent typecheck

# A missing `await` is a bug, while the other lint rules are style. Some of these folders exist only in some clones.
# They can hold templates that Biome cannot parse, and the type check has already parsed the code.
biome lint --skip-parse-errors --only=nursery/noFloatingPromises lambda $(ls -d bin src test/app 2>/dev/null)

exec vitest run --project app --project unit --project dynamodb --project stack --project e2e "$@"
