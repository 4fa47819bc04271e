import type { Readable } from 'node:stream';
import type { Places, Print, ProcessGroup } from '../machine/index.ts';
import type { StorageRequest, WorkloadTask } from './task.ts';

/** A kind of storage for the files that outlive a workload. Instances and commands know it by this interface alone. */
export interface Storage {
  /** Announces that a task needs its files on this machine. The claim lasts over restarts of the task. */
  claim(task: WorkloadTask, request: StorageRequest): StorageClaim;
}

/** The claim of one task. Each start calls `open` and then `attach`, and `release` follows the last one. */
export interface StorageClaim {
  /**
   * Resolves when the task may write, or after `release`. Returns the mount for its jail or container; undefined if it
   * needs none. Rejects if a command has waited too long.
   */
  open(release: string, onWait?: (reason: string) => void): Promise<Places['kept']>;
  /**
   * Registers the processes that use the files. They must start in the turn in which `open` resolves. `onEvict` is
   * called before the storage stops them, because the files are restored or move.
   */
  attach(group: ProcessGroup, onEvict: () => void, container?: VolumeUser): void;
  /** Returns the variables with which a command serves `selfman files`. */
  variablesIn(release: string, kept: Places['kept']): Record<string, string>;
  /** Returns the wait of a request that may write; undefined if it can pass now. It waits only while `isServing`. */
  delayWrite(isServing: () => boolean): Promise<void> | undefined;
  /** Called after all processes of the task have ended. */
  release(): void;
}

export interface ExecuteOptions {
  readonly signal: AbortSignal;
  readonly input?: Readable;
  /** Gets the standard output; missing: that only explains a failure. */
  readonly onOutput?: Print;
}

/** A running container with volumes. */
export interface VolumeUser {
  /** Whether it has this volume, and a process with one of these names. */
  serves(volume: string, servers: readonly string[]): boolean;
  /** Whether it is past its first start and a restore, and accepts clients. */
  readonly isServing: boolean;
  /** Runs a command with its user and variables. Returns why that has failed; undefined after a success. */
  execute(words: readonly string[], options: ExecuteOptions): Promise<string | undefined>;
  /**
   * Starts a second container without a network on restored files, and waits until it has loaded its dumps and `probe`
   * succeeds in it. Rejects with the reason if it does not.
   */
  tryRestored(files: string, probe: readonly string[], signal: AbortSignal): Promise<void>;
}
