import { describe, expect, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { type PeerInfo, processOf, seatName } from '../../../foundation/membership/index.ts';
import type { CellConfig } from '../cellConfig.ts';
import { betterSpread, compareSpreads, sharedDomains, spreadOf, tolerableFailures } from './failureDomains.ts';
import { place } from './placement.ts';

/** Parses one peer from each word, like `a:east/1` or `a/2:east/1`: name, zone and host. */
function peers(text: string): PeerInfo[] {
  return text.split(' ').map((word) => {
    const [, id = '', zone = '', host = ''] = /^([\w/]+):(\w*)\/(\w*)$/.exec(word)!;
    const generation = { revision: 0, generation: 0, cut: 0, status: 'alive' } as const;
    return { id, name: id, address: `${id}:1`, redis: '', http: '', seat: id, ...generation, zone, host };
  });
}

function cellOf(members: readonly string[]): CellConfig {
  return {
    cell: '1',
    epoch: 1,
    from: '',
    to: undefined,
    members: members.map((id) => ({ id, address: `${id}:1` })),
    degrees: [],
  };
}

/** The successive members of the cell, one change after the other, like `abc abd`. */
function course(members: string, all: string, leader = members[0]!): string {
  const told: string[] = [];
  let config = cellOf([...members]);
  for (let step = 0; step < 10; step++) {
    const wanted = place({ config, peers: peers(all), lost: new Set(), leader, replicas: 3 }).members;
    const names = wanted.map(({ id }) => id).sort();
    if (names.join() === config.members.map(({ id }) => id).join()) break;
    told.push(names.join(''));
    config = cellOf(names);
  }
  return told.join(' ');
}

describe('members are spread over failure domains', () => {
  test('a growing cell takes peers of other zones first, then of other hosts', () => {
    expect(course('a', 'a:x/1 b:x/1 c:x/2 d:y/3 e:z/4')).toBe('ade');
    expect(course('a', 'a:x/1 b:x/1 c:x/2 d:x/3')).toBe('acd');
  });

  test('peers of one host become members if there are no others', () => {
    expect(course('a', 'a:x/1 b:x/1 c:x/1')).toBe('abc');
  });

  test('a newcomer in a new zone replaces a member that shares its zone, one at a time', () => {
    expect(course('abc', 'a:x/1 b:x/1 c:x/1 d:y/2')).toBe('abd');
    expect(course('abc', 'a:x/1 b:x/1 c:x/1 d:y/2 e:z/3')).toBe('abe ade');
  });

  test('the leader stays if another member can be replaced', () => {
    expect(course('abc', 'a:x/1 b:x/1 c:y/2 d:z/3', 'b')).toBe('bcd');
  });

  test('a newcomer that does not improve the spread replaces no member', () => {
    expect(course('abc', 'a:x/1 b:y/2 c:z/3 d:x/4 e:w/5')).toBe('');
    expect(course('abc', 'a:x/1 b:x/2 c:y/3 d:x/4')).toBe('');
  });
});

test('threads of one program do not share a cell if there are other programs, even on one host', () => {
  const all = peers('a:x/1 a/2:x/1 b:x/1 b/2:x/1 c:x/1 c/2:x/1');
  const { members } = place({ config: cellOf(['a']), peers: all, lost: new Set(), leader: 'a', replicas: 3 });
  expect(members.map(({ id }) => processOf(id)).sort()).toEqual(['a', 'b', 'c']);
  const crowded = cellOf(['a', 'a/2', 'b']);
  const better = place({ config: crowded, peers: all, lost: new Set(), leader: 'a', replicas: 3 });
  expect(better.members.map(({ id }) => processOf(id)).sort()).toEqual(['a', 'b', 'c']);
});

test('every replacement improves the spread, the number of members stays odd, and replacements end', () => {
  const random = new Random(7);
  for (let round = 0; round < 500; round++) {
    const programs = [...'abcdefghi'].slice(0, random.between(1, 9));
    const zones = random.between(1, 4);
    const hosts = random.between(1, 4);
    const seats = random.between(1, 3);
    const words = programs.flatMap((program) => {
      const stand = `z${random.between(1, zones)}/h${random.between(1, hosts)}`;
      return Array.from({ length: seats }, (_, i) => `${i === 0 ? program : seatName(program, i + 1)}:${stand}`);
    });
    const all = peers(words.join(' '));
    const replicas = random.pick([1, 3, 5, 7]);
    let config = cellOf([programs[0]!]);
    let spread = spreadOf([all[0]!]);
    for (let moves = 0; ; moves++) {
      expect(moves, words.join(' ')).toBeLessThan(9);
      const { members } = place({ config, peers: all, lost: new Set(), leader: config.members[0]!.id, replicas });
      const next = spreadOf(all.filter(({ id }) => members.some((member) => member.id === id)));
      expect(members.length % 2).toBe(1);
      const isSame = members.every(({ id }) => config.members.some((member) => member.id === id));
      if (isSame && members.length === config.members.length) break;
      expect(compareSpreads(next, spread)).toBeGreaterThanOrEqual(members.length > config.members.length ? 0 : 1);
      config = { ...config, members };
      spread = next;
    }
    const could = spreadOf(all);
    const size = config.members.length;
    expect(spread).toEqual({
      zones: Math.min(size, could.zones),
      hosts: Math.min(size, could.hosts),
      programs: Math.min(size, could.programs),
    });
    expect(sharedDomains(config.members, all)).toEqual([]);
  }
});

test('the best spread cannot be improved', () => {
  expect(betterSpread(peers('a:x/1 b:y/1'), peers('c:x/2 d:y/3'))).toBeUndefined();
});

test('members that share a domain without need are reported', () => {
  const all = peers('a:x/1 b:x/1 c:y/2 d:z/3');
  const members = cellOf(['a', 'b', 'c']).members;
  expect(sharedDomains(members, all)).toEqual([
    'a and b share zone x, while peers run in 3 zones: the system moves one copy',
    'a and b share host 1, while peers run on 3 hosts: the system moves one copy',
  ]);
  expect(sharedDomains(cellOf(['a', 'b']).members, peers('a:/ b:/'))).toEqual([]);
  expect(sharedDomains(cellOf(['a', 'a/2', 'b']).members, peers('a:x/1 a/2:x/1 b:x/1 b/2:x/1 c:x/1'))).toEqual([
    'a and a/2 share program a, while 3 programs run: the system moves one copy',
  ]);
});

/** Parses `a b/2` into ids, each with its own disk. */
function ids(text: string): string[] {
  return text.split(' ').map((name, i) => `${name}#${i}`);
}

test.each([
  ['a', 'a', 0],
  ['a b c', 'a b c', 1],
  ['a b c', 'a b', 0],
  ['a b c', 'a', -1],
  ['a b c d e', 'a b c d e', 2],
  // Peer threads of one program fail together.
  ['a b/2 c/3', 'a b/2 c/3', 1],
  ['a a/2 b', 'a a/2 b', 0],
  ['a a/2 a/3', 'a a/2 a/3', 0],
  ['a a/2 b b/2 c', 'a a/2 b b/2 c', 1],
  ['a a/2 b c d', 'a a/2 b c d', 1],
  ['a a/2 b c d', 'b c d', 0],
])('of members %s, while %s vote, %i programs may fail', (members, voting, failures) => {
  const config = { members: ids(members).map((id) => ({ id, address: '' })) };
  expect(tolerableFailures(config, ids(voting))).toBe(failures);
});
