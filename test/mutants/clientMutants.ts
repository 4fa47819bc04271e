import type { Mutant } from './mutants.ts';
import type { StoryMutant } from './storyMutants.ts';

/** Defects for the invariants of docs/internals/client.md: those that seeds catch, and those that tests catch. */
export const clientSeedMutants: readonly Mutant[] = [
  {
    name: 'send a write again',
    about: 'A client sends a write to the next peer although the first may have executed it (CLIENT-1).',
    file: 'sdk/client/remote/remoteCalls.ts',
    find: 'isRepeatable: !isWrite || repeatable.has(command.kind),',
    replace: 'isRepeatable: repeatable.size > 0,',
    scenario: 'clients',
    firstSeed: 1,
    seeds: 4,
  },
];

export const clientMutants: readonly StoryMutant[] = [
  {
    name: 'watch without a check of keys',
    about: 'A user may watch any range, because a watch has no footprint (CLIENT-2).',
    file: 'redis/gateway/calls/callRules.ts',
    find: "command.kind === 'changes' ? [command] :",
    replace: "command.kind === 'changes' ? [] :",
    story: 'redis/gateway/calls/planCall.test.ts',
  },
  {
    name: 'continue in another system',
    about: 'A client fails over to a peer of another system (CLIENT-3).',
    file: 'sdk/client/remote/remoteCalls.ts',
    find: '(this.#welcome ?? welcome).systemId !== welcome.systemId',
    replace: 'welcome.systemId !== welcome.systemId',
    story: 'sdk/client/remote/remoteCalls.test.ts',
  },
];
