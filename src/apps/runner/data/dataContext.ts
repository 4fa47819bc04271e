import type { DataLinks } from '../links/index.ts';
import type { Machine } from '../machine/index.ts';
import type { BackupQueue } from './backupQueue.ts';

/** The parts of the runner that copies of databases and folders use. */
export interface DataContext {
  readonly machine: Machine;
  readonly links: DataLinks;
  readonly backupQueue: BackupQueue;
  /** The folder with all copies. */
  readonly stores: string;
  /** Adds output to the log of a service, by the name of its data. */
  log(name: string, chunk: Buffer): void;
  /** Called after the state of a copy has changed. */
  changed(): void;
}
