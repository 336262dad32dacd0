export const formatNumber = (value: number): string => value.toLocaleString('en');

export const plural = (count: number, noun: string): string =>
  `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`;

/** What each queue carries. */
export const NOUNS = { events: 'event', outbox: 'message', deliveries: 'outbound webhook' } as const;

const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' });

/** In the browser's time zone. Text that is no time stays as it is. */
export const formatTime = (at: string): string => (Number.isNaN(Date.parse(at)) ? at : TIME.format(new Date(at)));

export function formatBytes(bytes: number): string {
  if (bytes < 1024) return plural(bytes, 'byte');
  return bytes < 1024 ** 2 ? `${(bytes / 1024).toFixed(1)} KiB` : `${(bytes / 1024 ** 2).toFixed(1)} MiB`;
}

/** Escapes control and direction characters, which could hide or reorder a sender's text. */
export const visible = (text: string): string =>
  text.replaceAll(
    /(?![\t\n\r])[\p{Cc}\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
