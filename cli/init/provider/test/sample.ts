/** The tables of bin/app.ts, by their names in its `tables` prop. */
export const tables = { counts: { partitionKey: 'eventType' } };

/** A delivery with invented data. Tests need no signature. */
export const sample = { source: 'svix', headers: { 'svix-id': 'msg_1' }, body: { type: 'user.created' } };

/** The sample's event ID, which deployment.test.ts checks. It can change when you edit the sample. */
export const sampleId = 'msg_1';
