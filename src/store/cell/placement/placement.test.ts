import { describe, expect, test } from 'vitest';
import type { PeerInfo, PeerStatus } from '../../../foundation/membership/index.ts';
import { place } from './placement.ts';

/** Peers named by letters, which are also their positions. A mark after a letter gives the status. */
function peers(text: string): PeerInfo[] {
  const marks: Readonly<Record<string, PeerStatus>> = { '?': 'suspected', '+': 'dead', '-': 'leaving', '.': 'left' };
  return [...text.matchAll(/([a-z])([?+.-]?)/g)].map(([, id = '', mark = '']) => ({
    id,
    name: id,
    address: `${id}:1`,
    redis: '',
    http: '',
    seat: id,
    status: marks[mark] ?? 'alive',
    revision: 0,
    generation: 0,
    cut: 0,
    zone: '',
    host: '',
  }));
}

function placed(members: string, all: string, options: { lost?: string; leader?: string; replicas?: number } = {}) {
  const config = {
    cell: '1',
    epoch: 1,
    from: '',
    to: undefined,
    members: [...members].map((id) => ({ id, address: `${id}:1` })),
    degrees: [],
  };
  const lost = new Set(options.lost ?? '');
  const { leader = members[0]!, replicas = 3 } = options;
  const { members: wanted, learners } = place({ config, peers: peers(all), lost, leader, replicas });
  const names = (list: readonly { readonly id: string }[]) =>
    list
      .map(({ id }) => id)
      .sort()
      .join('');
  return `${names(wanted)}/${names(learners)}`;
}

describe('a cell grows as peers join', () => {
  test.each([
    ['a', 'a', 'a/'],
    ['a', 'ab', 'a/b'],
    ['a', 'abc', 'abc/bc'],
    ['abc', 'abcd', 'abc/'],
    ['abc', 'abcde', 'abc/'],
  ])('members %s of peers %s: %s', (members, all, expected) => expect(placed(members, all)).toBe(expected));

  test('up to the replication factor of the policy', () => {
    expect(placed('abc', 'abcd', { replicas: 5 })).toBe('abc/d');
    expect(placed('abc', 'abcde', { replicas: 5 })).toBe('abcde/de');
  });

  test('clockwise from the home position, the highest of the range', () => {
    expect(placed('c', 'abcdef')).toBe('acf/af');
  });
});

describe('death never makes a cell smaller', () => {
  test('dead peers stay members until they are lost', () => expect(placed('abc', 'abc+d')).toBe('abc/'));
  test('a lost member is replaced', () => expect(placed('abc', 'abc+d', { lost: 'c' })).toBe('abd/d'));
  test('a lost member stays if there is no replacement', () =>
    expect(placed('abc', 'abc+', { lost: 'c' })).toBe('abc/'));
  test('a suspected peer is not used as a replacement', () =>
    expect(placed('abc', 'abc+d?', { lost: 'c' })).toBe('abc/'));
});

describe('a cell with more than three members drops those that are dead for good and cannot be replaced', () => {
  const five = { replicas: 5 };
  test('with two lost members of five the other three survive one more failure', () =>
    expect(placed('abcde', 'abcd+e+', { ...five, lost: 'de' })).toBe('abc/'));
  test('with one lost member of five, one of the others keeps its copy without a vote', () =>
    expect(placed('abcde', 'abcde+', { ...five, lost: 'e' })).toBe('abc/'));
  test('a member that may come back stays', () => expect(placed('abcde', 'abcde+', five)).toBe('abcde/'));
  test('a lost member is replaced if possible', () =>
    expect(placed('abcde', 'abcde+f', { ...five, lost: 'e' })).toBe('abcdf/f'));
  test('never below three', () => expect(placed('abcde', 'abc+d+e+', { ...five, lost: 'cde' })).toBe('abc/'));
});

describe('leaving makes a cell smaller if there is no replacement', () => {
  test('another peer replaces the leaving one', () => expect(placed('abc', 'abc-d')).toBe('abd/d'));
  test('the two that remain are one voter and one learner', () =>
    expect(placed('abc', 'abc-', { leader: 'b' })).toBe('b/'));
  test('a leaving member waits for a peer that may come back and replace it', () => {
    expect(placed('abc', 'abc-d+', { leader: 'b' })).toBe('abc/');
    expect(placed('abc', 'abc-d?', { leader: 'b' })).toBe('abc/');
  });
  test('a leaving member waits while another member is away, or only one sound copy would be left', () => {
    expect(placed('abc', 'abc-', { leader: 'b', lost: 'a' })).toBe('b/');
    expect(placed('abc', 'a+bc-', { leader: 'b' })).toBe('abc/');
    expect(placed('abc', 'a?bc-', { leader: 'b' })).toBe('abc/');
    expect(placed('abc', 'a+bc-d', { leader: 'b' })).toBe('abd/d');
  });
  test('a leaving member does not wait for a peer that has been dead for long', () => {
    expect(placed('abc', 'abc-d+', { leader: 'b', lost: 'd' })).toBe('b/');
  });
  test('the last voter hands over to the learner', () => expect(placed('a', 'a-b')).toBe('b/b'));
  test('the last peer cannot leave', () => expect(placed('a', 'a-')).toBe('a/'));
});
