# `npm run test:suite NAME`, which prepares one suite and runs it. The other arguments go to Vitest.
set -e

suite=$1
[ "$#" = 0 ] || shift

pack() { npm run --silent build:package; }
install() { node scripts/install-suite.ts "test/$1"; }

case $suite in
  unit) vitest run --project unit "$@" ;;
  coverage) vitest run --coverage --project unit --project dynamodb "$@" ;;
  slow) vitest run --project slow --project faults "$@" ;;
  console) vitest run --project console "$@" ;;
  compat) pack; vitest run test/compat package/compat "$@" ;;
  package) pack; vitest run --project package --project git-install "$@" ;;
  deploy | libraries | terraform | verify-aws) pack; vitest run --project "$suite" "$@" ;;
  apps) pack; sh "$0" frameworks; vitest run --project apps "$@" ;;
  # This needs the packed packages, which `apps` and `.ci/run` build first.
  frameworks) install integration/apps/frameworks; vitest run --project frameworks "$@" ;;
  dynamodb-local) install support/dynamodb-local; ONCEHOOK_REQUIRE_JAVA=1 vitest run --project dynamodb-local "$@" ;;
  official-sdks) install integration/official-sdks; node test/integration/official-sdks/main.ts; vitest run --project recipes "$@" ;;
  postgres) install integration/postgres; vitest run --project postgres "$@" ;;
  *)
    echo 'Usage: npm run test:suite NAME. test/README.md lists the suites.' >&2
    exit 2
    ;;
esac
