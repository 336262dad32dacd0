/** Returns the shutdown warning about discarded queue messages, or `undefined` if the queues are empty. */
export function describeLostMessages(counts: Readonly<Record<string, number>>): string | undefined {
  const queues = Object.entries(counts);
  if (queues.length === 0) return undefined;
  const total = queues.reduce((sum, [, count]) => sum + count, 0);
  const where = queues.map(([name, count]) => `${count} in ${name}`).join(', ');
  return `${total} ${total === 1 ? 'message is' : 'messages are'} discarded, because local queues are kept only with --data: ${where}`;
}
