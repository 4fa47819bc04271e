import type { Mutant } from './mutants.ts';

const seeds = { scenario: 'app-loops', firstSeed: 1, seeds: 6 } as const;
const callSeeds = { scenario: 'components', firstSeed: 1, seeds: 40 } as const;

/** Defects for the invariants of docs/internals/app-loops.md and callable-components.md. */
export const appMutants: readonly Mutant[] = [
  {
    name: 'commit without a fence',
    about: "An instance writes a loop's record without checking that it is unchanged (APP-1).",
    file: 'sdk/appSdk/core/appInstance.ts',
    find: 'const checks = [{ key, version: this.#view.versionOf(name) }];',
    replace: 'const checks = [{ key, version: this.#view.versionOf(name) }].slice(1);',
    ...seeds,
  },
  {
    name: 'decide although held',
    about: 'A held loop still decides (APP-2).',
    file: 'sdk/appSdk/core/loopRunner.ts',
    find: "measured: record.isHeld ? 'held' :",
    replace: 'measured: record.isHeld ? { ok: true, value: 1 } :',
    ...seeds,
  },
  {
    name: 'component without fencing',
    about: 'A former owner still commits and answers (CALL-1).',
    file: 'sdk/appSdk/core/callable/activation/workingCopy.ts',
    find: 'checks.push(this.#range.fence, { key: this.#owner.key, version: this.#version });',
    replace: "checks.push({ key: 'missing', version: this.#version * 0 });",
    ...callSeeds,
  },
  {
    name: 'component replies early',
    about: 'A reply leaves before its commit (CALL-1).',
    file: 'sdk/appSdk/core/callable/activation/workingCopy.ts',
    find: 'this.#batch.responses.push({ task, outcome, isFinal });',
    replace:
      "if (task.request.action === 'call') task.respond(this.#range.type.services.exchange, outcome, isFinal); else this.#batch.responses.push({ task, outcome, isFinal });",
    ...callSeeds,
  },
  {
    name: 'component without deduplication',
    about: 'A repeated call is executed again (CALL-2).',
    file: 'sdk/appSdk/core/callable/activation/executor.ts',
    find: 'if (receipt === undefined && !task.isNested)',
    replace: 'if (!task.isNested)',
    ...callSeeds,
  },
  {
    name: 'component keeps a failed change',
    about: 'The keys, messages and events of a handler that fails are committed (CALL-3).',
    file: 'sdk/appSdk/core/callable/activation/executor.ts',
    find: 'this.copy.addReads(turn);',
    replace: 'if (!result.ok) this.copy.addEffects(turn);',
    ...callSeeds,
  },
  {
    name: 'component loses its messages',
    about: 'A new owner does not look for undelivered messages (CALL-4).',
    file: 'sdk/appSdk/core/callable/outbox.ts',
    find: 'this.#load(prefixRange(keys.messages));',
    replace: 'this.#load(prefixRange(keys.fence));',
    ...callSeeds,
  },
  {
    name: 'component fires early',
    about: 'A timer fires before its time (CALL-5).',
    file: 'sdk/appSdk/core/callable/activation/activation.ts',
    find: 'timer.atMs <= type',
    replace: 'timer.atMs - 100 <= type',
    ...callSeeds,
  },
];
