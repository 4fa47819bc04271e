import { expect, test } from 'vitest';
import { runSeed } from './run.ts';
import { type Scenario, scenarios } from './scenario.ts';

/**
 * Seeds of rings that once showed a bug, and what the bug was. After a change of the simulator a seed gives a different
 * run. Seeds of the store take longer: they are in `test/store/regressions.torment.test.ts`.
 */
const regressions = [
  [
    'rings',
    447000004,
    'a message for keys without a holder went round in circles, duplicated by the network, and time stood still',
  ],
  ['rings alone', 12, 'the successor list of a peer went past the peer itself'],
  ['rings alone', 36, 'two peers without a successor waited for each other forever'],
  [
    'rings alone',
    27,
    'two rings did not merge because a peer of one was known in the other, and taken for a member of it',
  ],
  ['rings alone', 8, 'a successor was kept that had come back at another position under the same address'],
  ['rings alone', 11, 'the keys of a branch had no holder after its last peer had crashed'],
  ['rings alone', 1187, 'a joiner that lost its successor before it had a predecessor never got a position'],
  ['rings alone', 1158, 'two peers that could not reach the holder of a key sent the lookup back and forth'],
  [
    'rings alone',
    20064,
    'only the root of a branch learned that a peer can be reached, and not the peer on the branch that held its keys',
  ],
  ['rings alone', 900142, 'link states that a dead peer had been told were not told again to its next generation'],
  ['rings alone', 3200073, 'two peers took each other for neighbours, and never learned of the peer between them'],
  ['rings alone', 3200263, 'a joiner took part in a merge, and held the same keys as the holder of its position'],
  [
    'rings',
    3400402,
    'a search for a position went to the same unreachable peer each time, and the keys before it had no holder',
  ],
  ['rings alone', 3500053, 'a lookup of a key without a holder went round until 180,000 copies of it were in flight'],
  [
    'rings alone',
    3500749,
    'the middle one of three neighbours could reach neither of the others, and never learned of the first',
  ],
  ['rings alone', 3700037, 'a joiner drew random positions, and most were held by a peer that it could not reach'],
  [
    'rings',
    426411028,
    'a finger said long ago, in a ring of two, that it held nearly every key, and this was believed forever',
  ],
  [
    'rings',
    971978,
    'a peer that woke up reported a long dead peer as reachable, and another one called itself solid for too long',
  ],
  ['rings', 401, 'a request went back and forth between two peers of a branch that had branches itself'],
  [
    'rings',
    62000518,
    'a peer took its own earlier generation for its predecessor, and told itself of a neighbour forever',
  ],
  [
    'rings',
    64004215,
    'two peers of a branch told each other of a third one forever, and the network duplicated the messages',
  ],
  ['rings', 6500414, 'two virtual nodes that were cut off together knew only removed virtual nodes'],
] as const;

/**
 * Rings without the other parts, as they were when the first seeds were recorded. With those parts the runs would
 * differ.
 */
function ringsAlone(): Scenario {
  const scenario = scenarios.find(({ name }) => name === 'rings')!;
  return { ...scenario, name: 'rings alone', rings: { ...scenario.rings!, gossip: 0, groups: 0, seats: 0 } };
}

test.each(regressions)('%s %i holds: %s', (name, seed) => {
  const scenario = [...scenarios, ringsAlone()].find((one) => one.name === name);
  expect(runSeed(scenario!, seed).violations).toEqual([]);
});
