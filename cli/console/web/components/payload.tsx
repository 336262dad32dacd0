import type { VNode } from 'preact';
import { BATCH_INDEX_HEADER, type EventKey } from '../../../base/views.ts';
import { formatBytes } from '../format.ts';
import { decodeText, findEntry } from '../payload-text.ts';
import { withQuery } from '../request.ts';
import { useResource } from '../use-resource.ts';
import { Code } from './code.tsx';
import { Card } from './layout.tsx';
import { Empty, Loaded } from './states.tsx';
import { CopyButton } from './values.tsx';

async function readBody(response: Response) {
  const bytes = await response.arrayBuffer();
  return { sizeBytes: bytes.byteLength, text: decodeText(bytes), batchIndex: response.headers.get(BATCH_INDEX_HEADER) };
}

/** Loaded separately from the event, because payloads are large and need their own IAM permission. */
export function Payload({ source, eventId }: EventKey): VNode {
  const path = withQuery('api/payload', { source, eventId });
  const payload = useResource(path, undefined, readBody);
  const { data } = payload;
  const fileName = `${source}-${eventId}`.replaceAll(/[^\w-]/g, '_').slice(0, 100);
  const actions = data !== undefined && (
    <>
      <span class="muted">{formatBytes(data.sizeBytes)}</span>
      <a href={path} download={`${fileName}.${data.text === undefined ? 'bin' : 'txt'}`}>
        Download
      </a>
      {data.text !== undefined && <CopyButton text={data.text} label="payload" />}
    </>
  );
  return (
    <Card title="Payload" actions={actions}>
      <Loaded resource={payload}>
        {({ text, batchIndex }) => (
          <>
            {batchIndex !== null && (
              <p class="notice">This event is entry {batchIndex} of the batch below, counting from 0.</p>
            )}
            {text === undefined ? (
              <Empty title="Not UTF-8 text">Download the payload to inspect it.</Empty>
            ) : (
              <Code
                text={text}
                label="payload"
                findStart={(json) => (batchIndex === null ? undefined : findEntry(json, eventId, Number(batchIndex)))}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
