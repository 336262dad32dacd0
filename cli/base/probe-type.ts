/** The type of the test events that `oncehook doctor` sends. No provider sends it. */
export const PROBE_TYPE = 'oncehook.doctor';

/** Whether a stored event type is that of a probe. */
export const isProbeType = (type: string): boolean => type.startsWith(PROBE_TYPE);
