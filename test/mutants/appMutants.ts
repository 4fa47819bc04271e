import type { Mutant } from './mutants.ts';

const seeds = { scenario: 'app-loops', firstSeed: 1, seeds: 6 } as const;

/** Defects for the invariants of docs/internals/app-loops.md. */
export const appMutants: readonly Mutant[] = [
  {
    name: 'commit without a fence',
    about: "An instance writes a loop's record without checking that it is unchanged (APP-1).",
    file: 'appSdk/core/appInstance.ts',
    find: 'const checks = [{ key, version: this.#view.versionOf(name) }];',
    replace: 'const checks = [{ key, version: this.#view.versionOf(name) }].slice(1);',
    ...seeds,
  },
  {
    name: 'decide although held',
    about: 'A held loop still decides (APP-2).',
    file: 'appSdk/core/loopRunner.ts',
    find: "measured: record.isHeld ? 'held' :",
    replace: 'measured: record.isHeld ? { ok: true, value: 1 } :',
    ...seeds,
  },
];
