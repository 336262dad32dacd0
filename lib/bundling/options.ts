/** Controls how esbuild bundles your code. The option names are those of the CDK's `NodejsFunction`. */
export interface BundlingOptions {
  /**
   * Modules to leave out of the bundle, because a layer or the Lambda runtime provides them, or because they are optional
   * and never loaded. `*` is a wildcard, as in `@aws-sdk/*`.
   *
   * @default none; the AWS SDK is bundled too
   */
  readonly externalModules?: readonly string[];
  /**
   * Packages to install beside the bundle, for Linux and the functions' architecture. Use this for native modules and for
   * packages that read their own files. Install scripts do not run.
   *
   * @default none
   */
  readonly nodeModules?: readonly string[];
  /**
   * `true` also shortens your identifiers; `false` leaves your code formatted.
   *
   * @default only whitespace is removed, so error messages keep your variable names
   */
  readonly minify?: boolean;
  /**
   * Deploys source maps, so that failures report your file and line. A map is read only after a failure.
   *
   * @default true
   */
  readonly sourceMap?: boolean;
  /**
   * Replaces global identifiers with constant expressions: `{ 'process.env.TIER': '"pro"' }`.
   *
   * @default none
   */
  readonly define?: Readonly<Record<string, string>>;
  /**
   * esbuild loaders by file extension: `{ '.html': 'text' }`.
   *
   * @default esbuild's defaults
   */
  readonly loader?: Readonly<Record<string, string>>;
  /**
   * Further esbuild flags: `{ '--keep-names': true, '--conditions': 'react-server' }`. Flags that change the output's
   * format or location are rejected.
   *
   * @default none
   */
  readonly esbuildArgs?: Readonly<Record<string, string | boolean>>;
}
