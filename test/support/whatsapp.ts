/** A WhatsApp placeholder, and the content that shares its ID. */
export const PLACEHOLDER = { id: 'wamid.A', type: 'unsupported', errors: [{ code: 131060 }] };
export const TEXT = { id: 'wamid.A', type: 'text', text: { body: 'Is it high water?' } };

export const changeOf = (value: object) => ({ entry: [{ id: '1', changes: [{ field: 'messages', value }] }] });
export const batchOf = (...messages: readonly object[]) => changeOf({ messages });

/** Enough other messages that their delivery is queued as one message, which the worker splits. */
export const MANY_OTHERS = Array.from({ length: 101 }, (_, n) => ({ id: `wamid.${n}`, type: 'image' }));
