import { allCells, type CellReport, type DataReport, type FaultTolerance } from '../../management/httpApi/index.ts';
import type { Observation } from './observation.ts';
import { currentCopies, dataOf } from './rows/data.ts';
import { counted, listed } from './words.ts';

type Cell = Pick<CellReport, 'survivesFailuresNow' | 'replicas'>;

/** Cells with a single replica are counted separately, because they never survive a failure. */
export function toleranceOfCells(cells: readonly Cell[]): FaultTolerance {
  const least = (some: readonly Cell[]): number => Math.min(...some.map((cell) => cell.survivesFailuresNow));
  const single = cells.filter(({ replicas }) => replicas === 1);
  const others = cells.filter(({ replicas }) => replicas !== 1);

  if (cells.length === 0) return { failures: null, forwarders: [] };
  if (single.length === 0 || others.length === 0) return { failures: least(cells), forwarders: [] };
  return { failures: least(others), ofSingleCopies: least(single), forwarders: [] };
}

export function toleranceOf({ status, apps, peers }: Observation): FaultTolerance {
  const ofCells = toleranceOfCells(allCells(status));
  if (ofCells.failures === null || ofCells.failures < 0) return ofCells;
  if (apps === undefined) return { ...ofCells, failures: null };

  const live = apps.filter(({ release, isStopped }) => release > 0 && !isStopped);
  const ofImages = live.flatMap(({ services }) =>
    services.flatMap(({ imageOn }) => (imageOn ? Math.max(0, imageOn.length - 1) : [])),
  );
  const ofRoom = live.flatMap(({ services }) =>
    services.flatMap(({ shortage }) => (shortage ? shortage.peers.length - 1 : [])),
  );
  const failures = Math.min(ofCells.failures, ...ofImages, ...ofRoom, ...dataOf(live).map(toleranceOfData));
  const forwarders = new Set(peers.flatMap(({ report }) => report?.forwarders ?? []));
  return { ...ofCells, failures, forwarders: [...forwarders].sort() };
}

function toleranceOfData(data: DataReport): number {
  if (data.state !== 'ok') return data.state === 'unavailable' ? -1 : 0;

  // Only a named standby takes over by itself (PG-2), and a copied folder has none (KEEP-3).
  return currentCopies(data).filter(({ peer }) => peer === data.standby).length;
}

/** Returns a text such as `1 failure`. */
export function toleranceText({ failures, ofSingleCopies, forwarders }: FaultTolerance): string {
  if (failures === null) return 'unknown';

  const textOf = (count: number): string => (count < 0 ? 'unavailable' : counted(count, 'failure'));
  const single = ofSingleCopies === undefined ? '' : ` (keys with a single copy: ${textOf(ofSingleCopies)})`;
  const forwarding = failures > 0 && forwarders.length > 0 ? `, but perhaps not that of ${listed(forwarders)}` : '';
  return textOf(failures) + single + forwarding;
}
