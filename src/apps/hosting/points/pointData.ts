/** The data that a release uses. */

import { type App, releaseOf } from '../app.ts';
import { dataSpecsOf } from '../data/dataOrder.ts';
import { type AnySet, servedKindOf } from '../data/dataRecords.ts';
import { type Data, storesIn } from '../rollout/leftData.ts';

export function dataOf(app: App, release: number): readonly Data[] {
  const alone = { ...app, live: release, rollout: null, stops: undefined };
  const specs = dataSpecsOf(alone).map(({ kind, name }) => ({ kind, name }));
  const stores = storesIn(app.name, releaseOf(app, release)!).map((name) => ({ kind: 'store', name }) as const);

  return [...specs, ...stores];
}

/** Returns the release that fits the present data: the live one, or a first one that has not become live. */
export function presentReleaseOf({ live, rollout }: App): number {
  return live === 0 ? rollout!.to : live;
}

export function isAmong(all: readonly Data[], { kind, name }: Data): boolean {
  return all.some((one) => one.kind === kind && one.name === name);
}

export function setOf({ kind, name }: Data, sets: readonly AnySet[]): AnySet | undefined {
  return sets.find((set) => servedKindOf(set) === kind && set.name === name);
}
