import { expect, test } from 'vitest';
import { defaultSettings, type PeerLoad } from '../../../autopilot/index.ts';
import type { StatusReport } from '../../../httpApi/index.ts';
import { healthOf, loadFindings, statusFindings } from './diagnosis.ts';

function statusOf(cells: readonly object[], states = ['alive', 'alive', 'alive']): StatusReport {
  return {
    peers: states.map((status, i) => ({ name: 'abcdefghi'[i], status })),
    cells: cells.map((cell) => ({
      replicas: 3,
      survivesFailuresNow: 1,
      members: ['a', 'b', 'c'],
      warnings: [],
      ...cell,
    })),
    troubles: [],
    self: { memberDeadMs: 60_000 },
  } as unknown as StatusReport;
}

test.each([
  [[{}], 'good', '3 peers are one system, which survives 1 failure now.'],
  [
    [{}, { replicas: 1, survivesFailuresNow: 0 }],
    'good',
    'survives 1 failure now, except for keys with a single copy.',
  ],
  [[{}, { survivesFailuresNow: 0 }], 'warn', 'survives no failure now.'],
  [[{}, { survivesFailuresNow: -1 }], 'bad', 'A cell has lost its majority'],
  [[{ isFull: true }], 'bad', 'A disk is full'],
  [[], 'warn', 'joining'],
])('the health is that of the worst cell (%#)', (cells, severity, text) => {
  expect(healthOf(statusOf(cells))).toEqual({ severity, text: expect.stringContaining(text) });
});

test('dead peers share one sentence, which is severe while cells depend on them', () => {
  expect(statusFindings(statusOf([{}], ['alive', ...Array(7).fill('dead')]))).toEqual([
    { severity: 'bad', text: expect.stringContaining('Peers b, c, d, e, f and 2 more are dead. Cells lack a copy') },
  ]);
  expect(statusFindings(statusOf([{}], ['alive', 'alive', 'alive', 'dead']))).toEqual([
    { severity: 'warn', text: 'Peer d is dead. Other peers have all copies.' },
  ]);
});

test('a disk is slow beside the others, or by itself, and the policy says when a peer is busy or full', () => {
  const texts = (...loads: Partial<PeerLoad>[]): string[] => {
    const peers = loads.map((load, i) => ({
      name: 'abc'[i]!,
      load: { syncMs: 1, fast: 0, diskUsed: 0, ...load } as PeerLoad,
    }));
    return loadFindings(peers, defaultSettings).map(({ text }) => text);
  };
  expect(texts({}, { syncMs: 40 }, {})).toEqual([
    'The disk of peer b is slow: a sync takes 40 ms, and 1.0 ms on a typical peer.',
  ]);
  expect(texts({ syncMs: 20 }, { syncMs: 40 }, { syncMs: 20 })).toEqual([]);
  expect(texts({ syncMs: 300 })).toEqual(['The disk of peer a is slow: a sync takes 300 ms.']);
  expect(texts({ fast: 0.9, diskUsed: 0.85 })).toEqual([
    expect.stringContaining('90 % of a core'),
    expect.stringContaining('85 % full'),
  ]);
});
