/** A clone's owner may change these, so only the project `example` may depend on their content. */
const OWNER_FILES = [
  'bin/app.ts',
  'cdk.json',
  'lambda/webhooks.ts',
  'lambda/handlers',
  'test/app',
  'README.md',
  '.github',
];

/** @param path A file or folder, from the repository's root. */
export const isOwnerFile = (path: string): boolean => OWNER_FILES.some((name) => `${path}/`.startsWith(`${name}/`));
