/** Where an operator can go from the page of an event. */
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { trimPasted } from '../base/pasted-text.ts';
import { shellWord } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import type { EventRow } from '../base/views.ts';
import type { EventLinks } from './web/event-links.ts';

/** The default retention of the logs. */
const LOGS_SECONDS = 30 * 86_400;

export function eventLinks(source: string, eventId: string, dashboardUrl: string | undefined): EventLinks {
  const logsQuery = [
    'fields @timestamp, outcome, attempt, reason, errorMessage',
    `filter message = "event outcome" and source = "${withoutTenant(source)}" and eventId = ${JSON.stringify(eventId)}`,
    'sort @timestamp desc',
  ].join('\n| ');
  // AWS does not document this fragment. It is the one that its own console writes, so the page also shows the query.
  const detail = `~(end~0~start~-${LOGS_SECONDS}~timeType~'RELATIVE~unit~'seconds~editorString~'${escaped(logsQuery)})`;
  return {
    replay: suggest('events replay --reason TEXT', source, eventId),
    repair: suggest('events repair', 'NAME', source, eventId),
    logsQuery,
    logsUrl: dashboardUrl?.replace(/#.*/, () => `#logsV2:logs-insights$3FqueryDetail$3D${detail}`),
  };
}

/** Selects the event's source and type. If `--type` would not take the type literally, it selects the time of receipt. */
export function backfillCommand({ source, type, receivedAt }: EventRow): string {
  const isLiteral = trimPasted(type) !== '' && type === type.trim() && !type.includes('*');
  const filter = isLiteral ? `--type ${shellWord(type)}` : `--from ${receivedAt} --to ${receivedAt}`;
  return suggest(`events backfill --source ${withoutTenant(source)} ${filter}`);
}

const escaped = (text: string): string =>
  text.replace(/[^\w.-]/g, (unit) => {
    const code = unit.charCodeAt(0);
    return code < 0x100 ? `*${code.toString(16).padStart(2, '0')}` : `**${code.toString(16).padStart(4, '0')}`;
  });
