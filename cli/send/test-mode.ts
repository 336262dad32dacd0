import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { isRecord, valueAt } from '../../lambda/core/unknown-value.ts';
import type { EventFixture } from '../../lambda/extensions/history/fixture.ts';
import { setAt } from '../../lambda/providers/engine/body-path.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import { jsonBody } from './json-body.ts';

/**
 * Marks an exported live event as a test event, so that a production failure can be reproduced locally.
 *
 * @returns the new body if the source is in test mode and the export is a live event, and otherwise `undefined`.
 */
export function asTestEvent({ testMode, only }: AnyPreset, fixture: EventFixture | undefined): Uint8Array | undefined {
  if (fixture === undefined || testMode !== true || only === undefined) return undefined;
  const event = jsonBody(fixture.body);
  if (!isRecord(event) || valueAt(event, only.json) !== !only.is) return undefined;
  setAt(event, only.json, only.is);
  return Buffer.from(stringifyJson(event));
}
