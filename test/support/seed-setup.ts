import * as fc from 'fast-check';

// Sets the default seed for property tests. Set `SEED=n` to generate other inputs.
fc.configureGlobal({ seed: Number(process.env['SEED'] ?? 1) });
