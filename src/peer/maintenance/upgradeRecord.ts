import {
  isUnderWay,
  type PeerReport,
  type UpgradePeer,
  type UpgradeReport,
  type UpgradeState,
} from '../../management/httpApi/index.ts';
import { asLine } from './reasonLine.ts';

// Each change runs in a transaction, and returns its input if the upgrade has moved on meanwhile.

export function entryOf({ peers }: UpgradeReport, name: string): UpgradePeer | undefined {
  return peers.find((peer) => peer.name === name);
}

/** Returns the peers that take part in an upgrade: the first one of each process that stores data, even if it is down. */
export function upgradedPeers(peers: readonly PeerReport[]): readonly PeerReport[] {
  return peers
    .filter(
      ({ status, isReplaced, isExpelled, isHidden }) => status !== 'left' && !isReplaced && !isExpelled && !isHidden,
    )
    .filter(({ name, isWithoutData }) => !isWithoutData && !name.includes('/'));
}

/** UP-5: no peer goes forward after the upgrade has failed. A peer that has joined meanwhile becomes the last one. */
export function withState(upgrade: UpgradeReport, name: string, state: UpgradeState): UpgradeReport {
  if (upgrade.phase !== (state === 'reverted' ? 'reverting' : 'running')) return upgrade;
  if (entryOf(upgrade, name) === undefined) return { ...upgrade, peers: [...upgrade.peers, { name, state }] };

  return settled(withEntry(upgrade, name, { state, obstacle: undefined }));
}

export function withObstacle(upgrade: UpgradeReport, name: string, obstacle: string | undefined): UpgradeReport {
  const line = obstacle && asLine(obstacle);
  const isNew = isUnderWay(upgrade) && entryOf(upgrade, name)?.obstacle !== line;

  return isNew ? withEntry(upgrade, name, { obstacle: line }) : upgrade;
}

/** Begins the way back. Peers that have not restarted have nothing to do. */
export function withFailure(upgrade: UpgradeReport, reason: string): UpgradeReport {
  if (upgrade.phase !== 'running') return upgrade;

  const peers = upgrade.peers.map((peer): UpgradePeer => {
    const isUntouched = peer.state === 'waiting' || peer.state === 'installed';
    return { ...peer, state: isUntouched ? 'reverted' : peer.state, obstacle: undefined };
  });
  return settled({ ...upgrade, phase: 'reverting', reason: asLine(reason), peers });
}

/** Removes peers that are gone for good. */
export function withoutPeers(upgrade: UpgradeReport, gone: readonly string[]): UpgradeReport {
  const peers = upgrade.peers.filter(({ name }) => !gone.includes(name));

  return isUnderWay(upgrade) && peers.length < upgrade.peers.length ? settled({ ...upgrade, peers }) : upgrade;
}

function withEntry(upgrade: UpgradeReport, name: string, fields: Partial<UpgradePeer>): UpgradeReport {
  return { ...upgrade, peers: upgrade.peers.map((peer) => (peer.name === name ? { ...peer, ...fields } : peer)) };
}

/** UP-6: an upgrade ends only when all peers have the same version. */
function settled(upgrade: UpgradeReport): UpgradeReport {
  const areAll = (state: UpgradeState): boolean => upgrade.peers.every((peer) => peer.state === state);

  if (upgrade.phase === 'running' && areAll('confirmed')) return { ...upgrade, phase: 'done' };
  if (upgrade.phase === 'reverting' && areAll('reverted')) return { ...upgrade, phase: 'failed' };
  return upgrade;
}

declare module '../../store/records/index.ts' {
  interface RecordValues {
    upgrade: UpgradeReport;
  }
}
