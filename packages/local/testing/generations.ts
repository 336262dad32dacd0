/** The last generation that any receiver of this process gave to each event. */
const latest = new Map<string, number>();

/**
 * Numbers the SQL records of one test receiver above those of earlier receivers, whatever their clocks say. The real
 * time does the same for earlier test runs on the same database.
 */
export function createTestGenerations(): (key: string, generation: number) => number {
  const assigned = new Map<string, number>();
  return (key, generation) => {
    const id = `${generation}#${key}`;
    const known = assigned.get(id);
    if (known !== undefined) return known;
    const next = Math.max(generation, Date.now(), (latest.get(key) ?? 0) + 1);
    assigned.set(id, next);
    latest.set(key, next);
    return next;
  };
}
