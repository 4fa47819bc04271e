import { expect, test } from 'vitest';
import type { CellReport, FigureReport, StatusReport } from '../../../management/httpApi/index.ts';
import { metricsOf } from './metrics.ts';

const streams = {
  clients: 0,
  commands: 0,
  errors: 0,
  unknown: 0,
  bytesIn: 0,
  bytesOut: 0,
  events: 0,
  framesDropped: 0,
};
const eventual = { eventualTaken: 0, eventualOwed: 0, eventualLost: 0 };
const figures: FigureReport = { ...streams, ...eventual, journalBytes: 0, engineBytes: 0, memoryBytes: 0 };

test('metrics of a cell come only from peers with a replica, the number of unavailable cells from all', async () => {
  const here = { cell: 'here', survivesFailuresNow: 1, epoch: 2, keys: 3, bytes: 4, copy: { role: 'leader' } };
  const elsewhere = [-1, -2, 0].map((survivesFailuresNow, i) => ({ cell: `elsewhere${i}`, survivesFailuresNow }));
  const cells = [here, ...elsewhere] as unknown as CellReport[];
  const self = { id: 'a#1', uptimeMs: 0 };
  const { text } = await metricsOf({ figures, self, peers: [], cells } as unknown as StatusReport);
  expect(text).toContain('selfman_cell_survives_failures{cell="here"} 1\n');
  expect(text).toContain('selfman_cells_unavailable 2\n');
  expect(text).not.toContain('elsewhere');
});

test('a peer that does not know any cell yet does not report the number of unavailable cells', async () => {
  const self = { id: 'a#1', uptimeMs: 0 };
  const { text } = await metricsOf({ figures, self, peers: [], cells: [] } as unknown as StatusReport);
  expect(text).toContain('selfman_uptime_seconds 0\n');
  expect(text).not.toContain('selfman_cells_unavailable');
});
