/** The clone's application. Its owner may change or delete these, so the library's tests and tools must not use them. */
const OWNER_FILES = ['bin/app.ts', 'cdk.json', 'lambda/webhooks.ts', 'lambda/handlers', 'test/app'];

/** @param path A file or folder, from the repository's root. */
export const isOwnerFile = (path: string): boolean => OWNER_FILES.some((name) => `${path}/`.startsWith(`${name}/`));
