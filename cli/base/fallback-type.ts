/** Explains a source that reads the event's type from the wrong place, and so ignores every event. */
import { DEFAULT_TYPE } from '../../lambda/core/event.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';

/**
 * Whether the preset's `type` option may have missed the type of an event with these types. An event with a second type
 * had both in its body, as AgentMail's `event` and `message.received`. `gitlab()` has the same fallback, but no option.
 */
export const isFallback = (preset: AnyPreset | undefined, types: readonly (string | undefined)[]): boolean =>
  types.length === 1 && types[0] === DEFAULT_TYPE && preset?.name !== 'gitlab';

/** It is only a possible cause, because the option may have been corrected since, or the provider may send no type. */
export const FALLBACK_ADVICE = `If events have the type "${DEFAULT_TYPE}", the preset's \`type\` option may not say where their real type is. See node_modules/oncehook/docs/operations/troubleshooting.md#events-have-the-wrong-type`;
