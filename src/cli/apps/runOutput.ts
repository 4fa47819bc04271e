import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { clockDifferenceMsMax, logPollMs } from '../core/limits.ts';
import { AppLogs } from './appLogs.ts';

/** Shows the output of a job or a release command beside the progress of a command. */
export class RunOutput {
  readonly #logs: AppLogs;
  #dueMs = 0;

  /** `beganMs`: much earlier lines are those of a removed application with the same name. */
  constructor(app: string, run: string, flags: PeerFlags, beganMs = 0) {
    const sinceMs = beganMs - clockDifferenceMsMax;
    this.#logs = new AppLogs(app, run, { lines: Number.POSITIVE_INFINITY, sinceMs }, flags);
  }

  /** Prints the new lines. The command goes on without them if the login may not read logs, or no peer answers. */
  async show(isLast: boolean): Promise<void> {
    if (!isLast && performance.now() < this.#dueMs) return;

    await this.#logs.poll(console.log).catch((error) => {
      if (!(error instanceof Exit)) throw error;
    });
    this.#dueMs = performance.now() + logPollMs;
  }
}
