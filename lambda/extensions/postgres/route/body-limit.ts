/**
 * The largest body that `forward` can send. A delivery has at most 4 MiB, but an entry of a batch is serialized again,
 * which can turn the five bytes of `1e20,` into 22.
 *
 * A wrapper stops reading beyond this size, so that a captured forwarding header cannot be used to fill the memory.
 * What it has read then fails verification.
 */
export const MAX_FORWARDED_BYTES = Math.ceil((4 * 1024 * 1024 * 22) / 5);
