import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { keptLogMs, keptLogsMax } from './limits.ts';
import { remove, removedName } from './removal.ts';

/** The file with the newest output, in the folder of an instance or a run. */
export const logName = 'log';
/** The folder of an access log has this after the name of its application. */
export const accessLogSuffix = '.requests';

/** Keeps the logs of ended instances and runs for some time. */
export class KeptLogs {
  readonly #folder: string;
  readonly #isRunning: (name: string) => boolean;

  /** `folder` has a folder for each instance and each run, such as `shop.web.3`. `isRunning` gets the name of one. */
  constructor(folder: string, isRunning: (name: string) => boolean) {
    this.#folder = folder;
    this.#isRunning = isRunning;
  }

  /** Removes all files of an ended instance or run except its log. An access log stays whole. */
  keep(name: string): void {
    if (name.endsWith(accessLogSuffix)) return;

    const own = join(this.#folder, name);
    if (name.startsWith(removedName) || !existsSync(join(own, logName))) {
      void remove(own);
      return;
    }
    for (const entry of namesIn(own)) if (entry !== logName) void remove(join(own, entry));
  }

  /** Removes logs that are old, or have enough newer ones of the same service or job. */
  removeOld(): void {
    const newer = new Map<string, number>();
    for (const { name, atMs } of this.#ended.sort((a, b) => b.atMs - a.atMs)) {
      const part = name.replace(/[.@][^.@]*$/, '');
      const count = newer.get(part) ?? 0;
      newer.set(part, count + 1);
      if (count >= keptLogsMax || Math.abs(Date.now() - atMs) > keptLogMs) void remove(join(this.#folder, name));
    }
  }

  /** The ended instances and runs that have a log, with the time of its last write. */
  get #ended(): { readonly name: string; readonly atMs: number }[] {
    const names = namesIn(this.#folder).filter((name) => !name.startsWith(removedName) && !this.#isRunning(name));
    return names.flatMap((name) => {
      const atMs = writtenMs(join(this.#folder, name, logName));
      return atMs === undefined ? [] : [{ name, atMs }];
    });
  }
}

/** Empty if the folder or its disk is gone. */
function namesIn(folder: string): readonly string[] {
  return attempt(() => readdirSync(folder)) ?? [];
}

function writtenMs(file: string): number | undefined {
  // Commands of operators have no log.
  return attempt(() => statSync(file).mtimeMs);
}
