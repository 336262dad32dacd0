name: Release

# Started by hand. Tests, publishes and tags the version in package.json.
on:
  workflow_dispatch:
    inputs:
      dry-run:
        description: Only show what would be published
        type: boolean
        default: true

permissions: {}

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    permissions: { contents: read }

  build:
    needs: test
    runs-on: ubuntu-latest
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - name: Require the main branch
        if: ${{ !inputs.dry-run }}
        run: test "$GITHUB_REF" = refs/heads/main
      - run: npm ci --strict-allow-scripts
      - run: npm run release
      - uses: actions/upload-artifact@v6
        with: { name: release, path: dist/release/*.tgz, if-no-files-found: error }

  # Any code in this job could publish the package, so it runs neither this repository's code nor its dependencies.
  publish:
    needs: build
    if: ${{ !inputs.dry-run }}
    runs-on: ubuntu-latest
    environment: npm
    permissions:
      id-token: write # npm's trusted publishing uses this instead of a stored token
    steps:
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - uses: actions/download-artifact@v7
        with: { name: release }
      - run: |
          shopt -s nullglob
          for package in oncehook-local-*.tgz oncehook-postgres-*.tgz oncehook-[0-9]*.tgz; do
            npm publish "./$package" --access public --provenance --ignore-scripts
          done

  tag:
    needs: publish
    runs-on: ubuntu-latest
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@v6
      - run: git push origin "HEAD:refs/tags/v$(jq -r .version package.json)"
