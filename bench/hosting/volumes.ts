import { requirePackages } from '../shared/packages.mjs';
import { withTestBed } from './testBedApp.mjs';
import { failover } from './volumes/failover.ts';
import { idleCost } from './volumes/idleCost.ts';
import { mariaDb } from './volumes/mariaDb.ts';
import { points } from './volumes/points.ts';
import { returningCopy } from './volumes/returningCopy.ts';
import { slowCopy } from './volumes/slowCopy.ts';
import type { Part, PartResult } from './volumes/volumeApp.ts';

const parts: Readonly<Record<string, Part>> = {
  idle: idleCost,
  repair: returningCopy,
  slow: slowCopy,
  failover,
  mariadb: mariaDb,
  points,
};

export const experiment = {
  title: 'Replicated volumes',
  parts: Object.keys(parts),

  async run({ part, isSmall }: { readonly part?: string; readonly isSmall: boolean }) {
    if (part !== 'slow' && part !== 'failover') requirePackages(['mariadb', 'fio']);

    const results: PartResult[] = [];
    for (const name of part === undefined ? Object.keys(parts) : [part])
      results.push(await withTestBed({}, (bed: Parameters<Part>[0]) => parts[name]!(bed, isSmall)));

    return {
      method: [
        'Three peers with TLS run on the test bed, and share its cores and its disk.',
        ...results.map(({ method }) => method),
      ].join('\n\n'),
      columns: ['', 'volume', 'plain folder', 'semi-synchronous MariaDB'],
      rows: results.flatMap(({ rows }) =>
        rows.map(([name, volume, plain = '', semi = '']) => [name, volume, plain, semi]),
      ),
      goals: results.flatMap(({ goals }) => goals),
    };
  },
};
