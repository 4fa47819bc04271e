import { expect, test } from 'vitest';
import { seen, seenCell, seenPeer } from '../../../../test/fixtures/rigs/seenSystem.ts';
import { effectOf } from '../effect.ts';
import { whyNot } from '../explanation.ts';
import { outcomeMsMax } from '../limits.ts';
import { decide, type LoopName } from '../loop.ts';
import { loops } from '../loops/index.ts';
import type { Snapshot } from '../snapshot.ts';
import { asOf, concerns, type Decision, textOfDecision, textOfProposal } from './decision.ts';

const uneven = [seenPeer('a', 0.9), seenPeer('b', 0.4), seenPeer('c', 0.2)];
const idle = (names: string) => [...names].map((id) => seenPeer(id, 0));
const led = ['1', '2', '3'].map((cell) => seenCell(cell, 'abc', 0.3));
const followed = led.map((cell) => ({ ...cell, isLedHere: false }));
const manager = (replicas: number, returns: [string, number][] = [], bands: [string, number][] = []) => ({
  manager: { replicas, returns: new Map(returns), bands: new Map(bands) },
});
const ports = {
  wrongLogins: new Map([['203.0.113.9', 40]]),
  admitted: new Map([
    ['shop', 9],
    ['blog', 1],
  ]),
};
const fullDisk = seenPeer('e', { diskUsed: 0.85 }, { fullForMs: 600_000 });
const slowDisk = [seenPeer('a', { syncMs: 50 }), ...uneven.slice(1)];

/** For each rule that can make a loop act: a snapshot in which only that one applies, and the expected reason. */
const cases: readonly (readonly [LoopName, Snapshot, string])[] = [
  ['copies', seen(idle('abcde'), led, manager(3)), '5 peers are alive'],
  ['copies', seen(idle('abc'), led, { ...manager(3), settings: { copies: 5 } }), 'the policy sets goals.replicas to 5'],
  ['copies', seen(idle('abc'), led, manager(1)), 'the policy sets goals.replicas to auto'],
  [
    'copies',
    seen([...idle('abcd'), fullDisk], led, manager(5)),
    'a disk is used by 85 %, the goal is 80 %, and only 4 peers have room',
  ],
  ['lead', seen(uneven, led), 'a used 90 % of a core, and the mean was 50 %'],
  [
    'quarantine',
    {
      ...seen(uneven, [], { manager: { replicas: 3, bands: new Map(), returns: new Map() } }),
      quarantine: { all: [], members: new Set('abc'), harmful: new Map([['b', 'it crashed 5 times']]) },
    },
    'it crashed 5 times',
  ],
  ['slowPeer', seen(slowDisk, led), 'the disk of a takes 50 ms for a sync, and those of others 1 ms'],
  ['member', seen([...idle('abc'), seenPeer('d', { copies: 0 })], followed), 'a had 3 copies and d had 0'],
  [
    'member',
    seen([...uneven, seenPeer('d', { copies: 3, slow: 0.1, fast: 0.1 })], followed),
    'a used 90 % of a core, and the mean was 40 %',
  ],
  [
    'disk',
    seen([seenPeer('a', { diskUsed: 0.95 }), ...idle('bcd')], followed, { memory: { isRelieving: true } }),
    'the disk of a is used by 95 %',
  ],
  ['split', seen(idle('abc'), [seenCell('1', 'abc', 0, { bytes: 300 * 2 ** 20 })]), 'it has 300 MB'],
  ['split', seen(uneven, [seenCell('1', 'abc', 0.8)]), 'its leader uses 90 % of a core, and 80 % for this cell'],
  [
    'split',
    seen(idle('abc'), led, { settings: { cellCommandsMax: 50 } }),
    'it gets 100 commands per second, and the policy splits from 50 on',
  ],
  [
    'merge',
    seen(idle('abc'), [seenCell('1', 'abc', 0, { below: { cell: '0', bytes: 2 ** 20 } })]),
    'both have 2 MB together and little load',
  ],
  ['supervisor', seen(uneven, led, manager(3, [['a', 2]])), '2 of the leaders that it gave away came back soon after'],
  ['supervisor', seen(uneven, led, manager(3, [], [['a', 2]])), 'no leader came back to it in the last hour'],
  ['login', seen(uneven, led, { ports }), '40 came within 10 s'],
  ['turns', seen(uneven, led, { ports }), 'shop sent 90 % of the commands while others waited'],
];

function reasonIn(sentence: string): string {
  return sentence.slice(sentence.indexOf(', because ') + ', because '.length, -1);
}

test('each loop gives the figure that decided as its reason', () => {
  expect(new Set(cases.map(([name]) => name))).toEqual(new Set(loops.map(({ name }) => name)));
  for (const [loop, snapshot, reason] of cases)
    expect(
      reasonIn(textOfProposal({ ...decide(loops.find(({ name }) => name === loop)!, snapshot).proposal!, loop })),
    ).toBe(reason);
});

test.each([
  [['d'], ['c'], { lost: 1 }, 'a member is dead for good'],
  [['d'], ['c'], { leaving: 1 }, 'a member leaves the system'],
  [['d', 'e'], [], { copies: 5 }, 'it should have 5 copies'],
  [[], ['b', 'c'], { copies: 1 }, 'it should have 1 copy'],
  [['d'], ['c'], { copies: 3 }, 'that spreads its members over more zones, hosts or processes'],
])('a repair that adds %j and removes %j names its own cause', (added, removed, evidence, reason) => {
  const action = { kind: 'repair', cell: '1', added, removed } as const;
  expect(reasonIn(textOfProposal({ loop: 'repair', action, evidence }))).toBe(reason);
});

test('a cell without a neighbour is not said to be merged into a cell without a name', () => {
  expect(whyNot({ kind: 'merge', cell: '1', peer: '' }, seen(uneven, led))[0]).toMatch(/into the cell below it\? No/);
});

test('a transfer away from a slow disk is evaluated by the disk of the new leader, whatever the load is', () => {
  const proposal = decide(loops.find(({ name }) => name === 'slowPeer')!, seen(slowDisk, led)).proposal!;
  expect(effectOf({ name: 'slowPeer' }, proposal, seen(uneven, led))).toEqual({
    state: 'helped',
    after: { sync: 1 },
    isUseless: false,
  });
});

test('a decision whose peer never reports the outcome is neither done nor in progress for ever', () => {
  const action = { kind: 'split', cell: '1', for: 'bytes' } as const;
  const about = { number: 1, atMs: 0, loop: 'split', axis: 'tune', by: 'a', action } as const;
  const decision: Decision = { ...about, evidence: {}, expected: {}, state: 'begun' };
  expect(textOfDecision(asOf(decision, outcomeMsMax))).toMatch(/In progress\.$/);
  expect(textOfDecision(asOf(decision, outcomeMsMax + 1))).toMatch(/The outcome is unknown: a did not report it\.$/);
});

test('the name of a peer keeps its case at the start of a sentence', () => {
  const action = { kind: 'damp', peer: 'a', band: 2 } as const;
  expect(textOfProposal({ action, loop: 'supervisor', evidence: {} })).toMatch(/^Peer a gives load away later/);
});

test('a decision about a service is found by its application, and by APP.SERVICE', () => {
  const decision = { by: 'a', action: { kind: 'instances', app: 'shop', service: 'web' } };

  expect(['shop', 'shop.web', 'shop.api'].filter((one) => concerns(decision, one))).toEqual(['shop', 'shop.web']);
});
