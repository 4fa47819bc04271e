import { type ChildProcess, fork } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { ProgramFolder, packageEntry } from '../../peer/folder/index.ts';
import { errorLineIn } from '../../peer/installer/index.ts';
import {
  type Launch,
  type LauncherReport,
  launchVariable,
  type Restart,
  type StartReport,
  stopMessage,
} from './launch.ts';
import { errorTailLength, lastOutputMs, trialSilenceMsMax } from './limits.ts';

export interface LauncherSettings {
  readonly data: string;
  /** The command line that starts the peer again. */
  readonly words: readonly string[];
  /** The program and the version of the global installation. */
  readonly globalEntry: string;
  readonly globalVersion: string;
}

export interface LauncherHost extends LauncherSettings {
  /** Resolves when this process is told to stop. */
  readonly stopping: Promise<unknown>;
  onReport(report: StartReport): void;
}

/**
 * Runs the peer as a child after an upgrade has restarted it, so that the terminal or systemd keeps its process. When a
 * version ends that is not committed, it starts the committed one.
 */
export class Launcher {
  readonly #host: LauncherHost;
  readonly #folder: ProgramFolder;
  #child: ChildProcess | undefined;
  #isStopping = false;

  constructor(host: LauncherHost) {
    this.#host = host;
    this.#folder = new ProgramFolder(host.data);

    void host.stopping.then(() => {
      this.#isStopping = true;
      // The child may have just ended.
      this.#child?.send(stopMessage, () => undefined);
    });
  }

  /** Returns the exit code of the last child. */
  async run(first: Restart): Promise<number> {
    let next = first;

    for (;;) {
      const { code, restart, failure } = await this.#runChild(next);
      if (this.#isStopping) return code;

      if (restart !== undefined) {
        next = restart;
      } else if (this.#isOnTrial(next)) {
        console.error(`The new version has failed, so the peer returns to the old one: ${failure}`);
        next = { kind: 'restart', hash: this.#folder.committed?.hash, failure };
      } else {
        return code;
      }
    }
  }

  #isOnTrial({ hash }: Restart): boolean {
    return hash !== this.#folder.committed?.hash;
  }

  async #runChild(request: Restart): Promise<{ code: number; restart: Restart | undefined; failure: string }> {
    const child = this.#fork(request);
    let restart: Restart | undefined;
    let output = '';

    child.stderr?.on('data', (chunk: Buffer) => {
      process.stderr.write(chunk);
      output = (output + chunk.toString()).slice(-errorTailLength);
    });

    const watchdog = setTimeout(() => this.#isOnTrial(request) && child.kill('SIGKILL'), trialSilenceMsMax);
    child.on('message', (report: LauncherReport) => {
      if (report.kind === 'heartbeat') watchdog.refresh();
      if (report.kind === 'restart') restart = report;
      if (report.kind === 'stopping') this.#isStopping = true;
      if (report.kind === 'progress' || report.kind === 'ready') this.#host.onReport(report);
    });

    const ending = await endingOf(child);
    clearTimeout(watchdog);

    // The pipe does not close, because the processes of the peer have inherited it.
    await pause(lastOutputMs);

    const cause = child.killed ? `it did not respond for ${trialSilenceMsMax / 60_000} minutes` : ending;
    const line = errorLineIn(output)?.replace(/\.$/, '');
    return { code: child.exitCode ?? 1, restart, failure: line === undefined ? cause : `${cause} (${line})` };
  }

  #fork({ hash, failure }: Restart): ChildProcess {
    const { words, globalEntry, globalVersion } = this.#host;
    const entry = hash === undefined ? globalEntry : this.#folder.pathOf(hash, packageEntry);
    const launch: Launch = { running: hash, globalVersion, hasLauncher: true, failure };

    this.#child = fork(entry, words, {
      env: { ...process.env, [launchVariable]: JSON.stringify(launch) },
      stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
    });
    return this.#child;
  }
}

function endingOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.on('error', (error) => resolve(`it could not be started: ${error.message}`));
    child.on('exit', (code, signal) =>
      resolve(signal ? `it was killed by ${signal}` : `it ended with exit code ${code}`),
    );
  });
}
