/** The databases and volumes of one application share their peers, so that they also fail over to the same one. */
import { partsOfDataName } from './dataOrder.ts';
import { type AnySet, noPeer, type Replicated } from './dataRecords.ts';
import type { Situation } from './situation.ts';

/** Returns the function that gives `Situation.siblings` for the name of some data. */
export function siblingsIn(sets: readonly AnySet[]): (name: string) => readonly Replicated[] {
  const byApp = new Map<string, Replicated[]>();

  for (const set of sets.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const { app } = partsOfDataName(set.name);
    if (set.kind !== 'folder') byApp.set(app, [...(byApp.get(app) ?? []), set]);
  }

  return (name) => byApp.get(partsOfDataName(name).app)?.filter((set) => set.name !== name) ?? [];
}

/** Returns the named standby of the first sibling with the same primary. Only later names follow, so none swap. */
export function sharedStandbyOf({ name, primary }: Replicated, { siblings = [] }: Situation): string | undefined {
  const leader = siblings.find((one) => one.name < name && one.primary === primary);

  return leader?.sync === noPeer ? undefined : leader?.sync;
}
