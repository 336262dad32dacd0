import fc from 'fast-check';

// For property tests without a seed of their own. `SEED=n` generates other inputs.
fc.configureGlobal({ seed: Number(process.env['SEED'] ?? 1) });
