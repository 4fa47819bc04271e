/** A peer's use of its machine's resources. */
export interface Measured {
  /** How long the thread of the peer has worked since its start, in milliseconds. */
  readonly busyMs: number;
  /** Number of cores of the machine. All peers on it share them. */
  readonly cores: number;
  /** The disk of the data folder. */
  readonly diskBytes: number;
  readonly diskUsedBytes: number;
  /** How long the disk took lately to sync a write, in milliseconds. */
  readonly syncMs: number;
  /** How long the current sync has taken so far, in milliseconds; missing in the simulator. */
  readonly pendingSyncMs?: number;
}

/** Measures the machine and the peer on it. */
export interface Meter {
  read(): Measured;
}
