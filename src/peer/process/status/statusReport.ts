import { attempt, levelFor } from '../../../foundation/base/index.ts';
import type { RealPlatform } from '../../../foundation/world/real/index.ts';
import {
  type BackupReport,
  type FigureReport,
  type SelfReport,
  type StatusReport,
  textOfCondition,
  unavailableCells,
  version,
} from '../../../management/httpApi/index.ts';
import type { Figures } from '../../../redis/gateway/index.ts';
import type { EventualFigures } from '../../../store/router/index.ts';
import { backupWarning, type MachineReport } from '../../health/index.ts';
import type { PeerState } from '../../index.ts';
import { recordCellMsMax } from '../core/limits.ts';
import { sentence } from '../core/startupStatus.ts';
import type { PeerSecurity } from '../security/index.ts';
import { cellReports } from './cellReports.ts';
import { peerReports } from './peerReports.ts';

interface Sources {
  /** Undefined if the peer did not answer in time. */
  readonly state: PeerState | undefined;
  readonly self: SelfReport;
  readonly figures: Figures;
  readonly eventual: EventualFigures;
  readonly platform: RealPlatform;
  readonly events: number;
  readonly machine: MachineReport | undefined;
  readonly troubles: readonly string[];
  readonly security: Pick<PeerSecurity, 'credential' | 'isExpelled'> | undefined;
  readonly backups: BackupReport | undefined;
}

/** The field `warnings` is older than `/conditions`, and keeps its meaning. */
const warningKinds = ['link', 'authority'];

const noRecordCellKnown =
  'This peer has not heard of the cell with the applications, users and policy, so that cell has no leader. Run selfman status at a peer that has been in the system for longer.';

/** Makes the status report of a peer. */
export function statusReport(sources: Sources): StatusReport {
  const { state, self, security, backups } = sources;
  const isExpelled = (name: string): boolean => security?.isExpelled(name) ?? false;
  const cells = state === undefined ? { cells: [], reservedCell: undefined } : cellReports(state, isExpelled);
  const peers = state === undefined ? [] : peerReports(state, sources.platform.world.clock.monotonicMs());
  const obstacle = unavailableCells(cells).length > 0 ? security?.credential.obstacle : undefined;
  const troubles = [
    ...sources.troubles,
    ...(state === undefined ? ['The peer is too busy to report its state.'] : []),
    ...(obstacle === undefined ? [] : [sentence(obstacle)]),
  ];
  const warnings = [
    cells.cells.length > 0 &&
    cells.reservedCell === undefined &&
    (state?.versions.level ?? 0) >= levelFor.reservedCell &&
    self.uptimeMs > recordCellMsMax
      ? noRecordCellKnown
      : undefined,
    ...(sources.machine?.conditions ?? []).filter(({ kind }) => warningKinds.includes(kind)).map(textOfCondition),
    backups && backupWarning(backups),
  ];
  return {
    version,
    featureLevel: state?.versions.level ?? 0,
    systemId: state?.view?.systemId ?? '',
    self,
    peers: peers.map((peer) => ({ ...peer, isExpelled: isExpelled(peer.name) })),
    hiddenPeers: 0,
    ...cells,
    figures: figureReport(sources),
    troubles: [...new Set(troubles)],
    warnings: warnings.filter((text) => text !== undefined),
    backups,
  };
}

function figureReport({ figures, eventual, platform, events }: Sources): FigureReport {
  const { journalBytes, engineBytes } = platform.world.storage.sizeBytes();
  const { clients, commands, errors, unknown, bytesIn, bytesOut } = figures;
  return {
    clients,
    commands,
    errors,
    unknown,
    eventualTaken: eventual.taken,
    eventualOwed: eventual.owed,
    eventualLost: eventual.lost,
    bytesIn,
    bytesOut,
    events,
    framesDropped: platform.framesDropped,
    journalBytes,
    engineBytes,
    memoryBytes: residentBytes(),
  };
}

/** Reading the resident size needs a file. If none can be opened, the peak is reported. */
export function residentBytes(): number {
  return attempt(() => process.memoryUsage.rss()) ?? process.resourceUsage().maxRSS * 1024;
}
