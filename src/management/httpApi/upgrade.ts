/** The maximum size of the package of an upgrade. */
export const packageBytesMax = 128 * 1024 * 1024;

/**
 * `restarting`: it may run the new version. `healthy`: the next peer may restart. `confirmed`: it starts the new version
 * from now on. `reverted`: it runs the old version, and stays with it.
 */
export type UpgradeState = 'waiting' | 'installed' | 'restarting' | 'healthy' | 'confirmed' | 'reverted';

export interface UpgradePeer {
  readonly name: string;
  readonly state: UpgradeState;
  /** Why it cannot take its next step yet. */
  readonly obstacle?: string | undefined;
}

/** An upgrade, as its record has it. Two versions share that record, so fields can only be added. */
export interface UpgradeReport {
  readonly id: string;
  /** The SHA-256 of the package, in hexadecimal digits. */
  readonly hash: string;
  readonly version: string;
  readonly startedAtMs: number;
  /** Peers may fetch dependencies from their npm registry. */
  readonly mayFetch: boolean;
  /** Peers restart even if no other peer could take over. */
  readonly allowsDowntime: boolean;
  /** `failed`: all peers are back on the old version. */
  readonly phase: 'running' | 'done' | 'reverting' | 'failed';
  /** Why it is reverted. */
  readonly reason?: string;
  /** In the order of their restarts. */
  readonly peers: readonly UpgradePeer[];
}

/** The response to `GET /upgrade`. */
export interface UpgradeStatus {
  /** False for a peer that still starts, or is a part of another program. */
  readonly canUpgrade: boolean;
  /** The current or last upgrade. */
  readonly upgrade: UpgradeReport | null;
}

export function isUnderWay({ phase }: UpgradeReport): boolean {
  return phase === 'running' || phase === 'reverting';
}
