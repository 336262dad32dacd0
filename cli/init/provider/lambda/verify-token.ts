/**
 * Meta checks your URL with a verify token, which you choose and enter in its dashboard. Choose a long random one, and
 * put only its hash here. This command prints the hash: printf %s TOKEN | shasum -a 256
 */
export const verifyTokenSha256: string = '';
