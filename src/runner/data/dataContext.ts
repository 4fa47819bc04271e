import type { Machine } from '../instance/machine.ts';
import type { BackupQueue } from './backupQueue.ts';
import type { DataLinks } from './dataLinks.ts';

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

/** A pause that another part of the program can end early. */
export class Alarm {
  #isRung = false;
  #wake: (() => void) | undefined;

  ring(): void {
    this.#isRung = true;
    this.#wake?.();
  }

  /** Resolves after `ms`, or when it rings or has rung since the last pause. */
  async pause(ms: number): Promise<void> {
    if (!this.#isRung)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, ms);
        this.#wake = () => resolve(clearTimeout(timer));
      });
    this.#isRung = false;
  }
}
