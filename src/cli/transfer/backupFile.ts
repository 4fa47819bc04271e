import type { BackupSource } from '../../peer/backupFiles/index.ts';
import { Exit } from '../core/exit.ts';
import type { FileSource } from './fileSource.ts';

/** A backup that cannot be restored. `problem` is the sentence that says why. */
export class InvalidBackup extends Exit {
  readonly problem: string;

  constructor(problem: string) {
    super(1, `${problem} Nothing was written. Use another backup.`);
    this.problem = problem;
  }
}

/** Returns a file as a backup whose defects end the command. `isLast`: the file is not read again. */
export function asBackup(source: FileSource, isLast = false): BackupSource {
  return {
    chunks: () => source.chunks(isLast),
    refusal: (problem, cause) =>
      cause === 'newer'
        ? new Exit(1, `${source.name} ${problem}. Restore it with a later version.`)
        : new InvalidBackup(`${source.name} ${problem}.`),
  };
}
