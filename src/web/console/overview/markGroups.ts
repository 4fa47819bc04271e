/** Groups events that are too close for marks of their own. Each group begins at least `gapMs` after the one before. */
export function markGroups<T extends { readonly atMs: number }>(
  events: readonly T[],
  gapMs: number,
): readonly (readonly T[])[] {
  const groups: T[][] = [];
  for (const event of events.toSorted((a, b) => a.atMs - b.atMs)) {
    const last = groups.at(-1);
    if (last !== undefined && event.atMs - last[0]!.atMs < gapMs) last.push(event);
    else groups.push([event]);
  }
  return groups;
}
