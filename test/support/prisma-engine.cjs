/**
 * Runs Prisma 5 and 6 without their native engine, which is not on npm. `@prisma/client` includes a WebAssembly build of
 * the same engine, and this file loads it in place of the native library. The application, its schema and the client's
 * runtime are unchanged.
 *
 * Preload this file with `--require`, and set `PRISMA_QUERY_ENGINE_LIBRARY` to the absolute path of
 * `@prisma/client/runtime/query_engine_bg.postgresql.js`. `pg` and the matching `@prisma/adapter-pg` must be installed
 * beside the client.
 *
 * It copies these traits of the native driver: the pool is private and closes on `$disconnect`, every statement is prepared
 * and so holds one command, and the string parameters of a raw query are declared as `text`.
 */
const { existsSync, readFileSync } = require('node:fs');
const { createRequire } = require('node:module');

const TEXT_OID = 25;
const INFERRED_OID = 0;

const { dlopen } = process;
process.dlopen = (target, file, ...flags) => {
  if (!file.endsWith('query_engine_bg.postgresql.js')) return dlopen(target, file, ...flags);
  target.exports = loadLibrary(file);
};

function loadLibrary(file) {
  const load = createRequire(file);
  const bindings = load(file);
  const binary = file.replace(/js$/, 'wasm');
  const bytes = existsSync(binary) ? readFileSync(binary) : Buffer.from(load(`${binary}-base64.js`).wasm, 'base64');
  const instance = new WebAssembly.Instance(new WebAssembly.Module(bytes), { './query_engine_bg.js': bindings });
  bindings.__wbg_set_wasm(instance.exports);
  instance.exports.__wbindgen_start?.();

  /**
   * Replaces Prisma's engine class with a proxy for all its methods. The client awaits each call, so the real engine
   * can be created asynchronously.
   */
  function QueryEngine(options, log, ownAdapter) {
    const { datamodel, datasourceOverrides, env } = options;
    const url = Object.values(datasourceOverrides)[0] ?? env[/url\s*=\s*env\("(\w+)"\)/.exec(datamodel)[1]];
    const withPreview = datamodel.replace(/generator \w+ \{(?![^}]*previewFeatures)/, PREVIEW);
    const connections = new Set();
    const engine = Promise.resolve(ownAdapter ?? createAdapter(load, url, connections)).then(
      (adapter) => new bindings.QueryEngine({ ...options, datamodel: withPreview }, log, adapter),
    );
    const forward =
      (method) =>
      async (...args) => {
        if (method === 'disconnect') await Promise.all([...connections].map((client) => client.end()));
        return (await engine)[method](...args);
      };
    return new Proxy(
      {},
      { get: (_, method) => (method in bindings.QueryEngine.prototype ? forward(method) : undefined) },
    );
  }
  return { QueryEngine, version: () => ({ commit: 'unknown', version: 'unknown' }) };
}

const PREVIEW = '$&\n  previewFeatures = ["driverAdapters"]';

async function createAdapter(load, url, connections) {
  const adapterFile = load.resolve('@prisma/adapter-pg');
  const loadBeside = createRequire(adapterFile);
  const { Pool, types } = loadBeside('pg');
  const max = Number(new URL(url).searchParams.get('connection_limit') ?? 10);
  const pool = new Pool({ connectionString: url, max, idleTimeoutMillis: 1000, allowExitOnIdle: true });
  pool.on('error', () => {});
  pool.on('connect', (client) => {
    connections.add(client);
    client.on('error', () => {}).on('end', () => connections.delete(client));
    const query = client.query.bind(client);
    client.query = (config, ...rest) => query(asPrepared({ types, ...config }), ...rest);
  });
  const adapter = new (load(adapterFile).PrismaPg)(pool);
  // Since Prisma 6.6, `PrismaPg` is a factory.
  return loadBeside('@prisma/driver-adapter-utils').bindAdapter((await adapter.connect?.()) ?? adapter);
}

/**
 * Makes pg send a query as a prepared statement, as the native driver does. pg reads `types` both as the list of
 * parameter types and as the result parser, so the value serves as both. A query counts as raw if it does not name the
 * `public` schema, because model queries always do.
 */
function asPrepared(config) {
  const isRaw = !config.text.includes('"public".');
  const oids = config.values.map((value) => (isRaw && typeof value === 'string' ? TEXT_OID : INFERRED_OID));
  return {
    ...config,
    queryMode: 'extended',
    types: Object.assign(oids, { getTypeParser: config.types.getTypeParser }),
  };
}
