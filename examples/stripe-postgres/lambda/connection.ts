import type { ClientConfig } from 'pg';

/** If the database has a private certificate authority, as on Supabase and RDS, paste its PEM text here. It is not secret. */
const certificateAuthority: string = ``;

const THIS_MACHINE = /^(localhost|127\.0\.0\.1|\[::1\]|(\/|%2F).*|)$/i;

/**
 * Returns the settings with which the functions and the scripts connect. They verify the server with
 * `certificateAuthority`, unless the URL has `sslmode=disable`. Without an authority, the URL's own TLS parameters
 * apply, and the default for a remote server is verified TLS.
 */
export function connectionSettings(databaseUrl: string): ClientConfig {
  const url = URL.parse(databaseUrl);
  // A password such as `12#ab` parses as a port, and leaves its `@` in a later part of the URL.
  if (url === null || url.hash.includes('@') || (url.username === '' && /^[^=]*@/.test(url.pathname + url.search))) {
    throw new Error('The URL is invalid or has no host. Percent-encode special characters in its password: # is %23.');
  }

  const isPlaintext = url.searchParams.get('sslmode') === 'disable';
  const editedUrl = (): string => databaseUrl.split('?')[0] + url.search;
  // To libpq, this value means verified TLS with the publicly trusted authorities. pg would read it as a file name.
  if (url.searchParams.get('sslrootcert') === 'system') {
    url.searchParams.delete('sslrootcert');
    if (!isPlaintext) url.searchParams.set('sslmode', 'verify-full');
    return connectionSettings(editedUrl());
  }
  if (certificateAuthority === '' || isPlaintext) {
    const isRemote = !THIS_MACHINE.test(url.searchParams.get('host') ?? url.hostname);
    return { connectionString: databaseUrl, ...(isRemote && { ssl: true }) };
  }
  // Each of these parameters makes pg ignore the `ssl` option.
  for (const name of ['ssl', 'sslmode', 'sslnegotiation', 'sslrootcert']) url.searchParams.delete(name);
  if (url.searchParams.has('sslcert') || url.searchParams.has('sslkey')) {
    throw new Error('Remove sslcert and sslkey from the URL, and set ssl.cert and ssl.key in lambda/connection.ts.');
  }
  // An editor may indent pasted text, which PEM does not allow.
  const ca = certificateAuthority.replace(/^\s+/gm, '');
  return { connectionString: editedUrl(), ssl: { ca } };
}
