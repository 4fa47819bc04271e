import { expect, test } from 'vitest';
import { type Fault, observed } from '../../../test/fixtures/rigs/observedSystem.ts';
import { assess } from './assessment.ts';
import { headlineOf, problemsOf } from './problems.ts';

const copies = (b: string, c = 'following') => ({
  copies: Object.entries({ b, c }).map(([peer, state]) => ({ peer, state })),
});
const peersWith = (...others: object[]) => ({
  peers: ['a', 'b', 'c'].map((name, i) => ({ name, program: name, status: i ? 'dead' : 'alive', ...others[i - 1] })),
});
const dead: Fault = {
  peer: { status: 'dead' },
  cell: { leader: 'a', survivesFailuresNow: 0, repairs: ['b is away'] },
  database: copies('absent'),
  folder: copies('absent'),
};
const lostMajority = { cell: { survivesFailuresNow: -1 }, sources: { apps: undefined } };

function idsWith(fault: Fault): readonly string[] {
  const observation = observed(fault);
  const problems = problemsOf(assess(observation).conditions, observation);

  return problems.map(({ condition, consequences }) => [condition, ...consequences].map(({ id }) => id).join(' '));
}

function headlineWith(fault: Fault): string {
  const observation = observed(fault);
  const health = assess(observation);

  return headlineOf(health, problemsOf(health.conditions, observation), observation).text;
}

test.each<[string, Fault, string[]]>([
  ['its missing copies', dead, ['peer/b cell-copies data-copies/shop.db data-copies/shop.web']],
  [
    'no copy that fails elsewhere, and no crash',
    {
      ...dead,
      database: { ...copies('absent', 'failed'), problem: 'no room' },
      instance: { state: 'failing', problem: 'exit 1' },
    },
    ['service/shop.web', 'peer/b cell-copies data-copies/shop.web', 'data-copies/shop.db'],
  ],
  [
    'its database, and the service that needs it',
    {
      peer: dead.peer,
      database: { state: 'unavailable', primary: 'b' },
      instance: { state: 'failing', problem: 'exit 1' },
    },
    ['peer/b database/shop.db service/shop.web'],
  ],
  [
    'no database of another peer',
    { peer: dead.peer, database: { state: 'unavailable' } },
    ['database/shop.db', 'peer/b'],
  ],
  [
    'no cell of other peers',
    { peer: dead.peer, cell: { members: ['a', 'c', 'd'], survivesFailuresNow: 0 } },
    ['peer/b', 'cell-copies'],
  ],
  [
    'too few peers for the replicas',
    { peer: dead.peer, cell: { warnings: ['3 replicas are configured, but only 2 peers are alive'] } },
    ['peer/b cell-placement'],
  ],
  [
    'no shared zone',
    { peer: dead.peer, cell: { warnings: ['a and c share zone east'] } },
    ['peer/b', 'cell-placement'],
  ],
  [
    'a job that it ran',
    { peer: dead.peer, app: { runs: [{ id: 'tick@1', peer: 'b', state: 'lost', problem: 'lost' }] } },
    ['peer/b job/shop.tick'],
  ],
  [
    'no job that has failed by itself',
    { peer: dead.peer, app: { runs: [{ id: 'tick@1', peer: 'b', state: 'failed', problem: 'exit 1' }] } },
    ['peer/b', 'job/shop.tick'],
  ],
  [
    'a lost majority, once',
    { ...lostMajority, status: peersWith() },
    ['peer/b majority unknown cell-copies', 'peer/c'],
  ],
  [
    'the other peer of its process',
    { ...lostMajority, status: peersWith({}, { program: 'b' }) },
    ['peer/b majority peer/c unknown cell-copies'],
  ],
])('a dead machine explains %s', (_, fault, expected) => {
  expect(idsWith(fault)).toEqual(expected);
});

test('a peer that only answers late explains nothing', () => {
  expect(idsWith({ sources: { slowPeers: ['b'] }, database: copies('behind') })).toEqual([
    'peer/b',
    'data-copies/shop.db',
  ]);
});

test('the headline counts absent peers and problems, and the summary of the status stays', () => {
  expect(headlineWith(dead)).toBe(
    '1 of 3 peers does not answer. The system works, but survives no failure now. It has 1 problem.',
  );
  expect(headlineWith({})).toBe(assess(observed()).text);
  expect(assess(observed(dead)).text).toContain('It has 4 warnings.');
});
