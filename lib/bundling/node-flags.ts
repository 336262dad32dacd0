export const DISABLED_FEATURES: readonly string[] = ['experimental-require-module', 'experimental-detect-module'];

/**
 * The flags with which Lambda disables Node.js features, except those that the function's `NODE_OPTIONS` enables.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/lambda-nodejs.html, "Experimental Node.js features"
 */
export const lambdaNodeFlags = (nodeOptions = ''): readonly string[] =>
  DISABLED_FEATURES.map((feature) => (nodeOptions.includes(`--${feature}`) ? `--${feature}` : `--no-${feature}`))
    // Synthesis may run on a later version of Node.js, which can drop an experimental flag.
    .filter((flag) => process.allowedNodeEnvironmentFlags.has(flag));
