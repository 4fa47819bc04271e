import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Database, DatabaseState } from '../../../hosting/index.ts';
import { privateDirectoryMode } from '../../isolation/permissions.ts';
import { dataRetryMs, dataRetryMsMax, steadyLogMs } from '../../limits.ts';
import { baseBackupsIn, chainsIn, logFolderName } from './backupChains.ts';
import { type BackupJob, runBackupProgram } from './backupProgram.ts';
import { type BackupSettings, BaseSchedule } from './baseSchedule.ts';
import { noCopy } from './copyPhase.ts';
import type { DatabaseParts } from './postgresHome.ts';
import { standbyNameOf } from './settings.ts';

/** The messages by which `pg_receivewal` says that it cannot continue its chain. */
const brokenChainPattern =
  /already been removed|not in this server's history|ahead of the WAL|incorrect size|has \d+ bytes|No such file/;

/** Streams the log of a database into the backup folder, and adds base backups by the schedule of the policy. */
export class Archiver {
  readonly #parts: DatabaseParts;
  #work = new AbortController();
  #job = '';
  readonly #bases = new BaseSchedule();
  /** Why the log does not reach the backup folder. */
  #logProblem = '';
  #isChainBroken = false;
  readonly #self: string;

  constructor(parts: DatabaseParts, self: string) {
    this.#self = self;
    this.#parts = parts;
  }

  /** Returns the state of this peer's copy, if it has one, with that of the backups. */
  addTo(state: DatabaseState = noCopy): DatabaseState {
    const problem = [...new Set([this.#logProblem, this.#bases.problem])].filter(Boolean).join('; ');
    return { ...state, backup: { atMs: this.#bases.atMs, problem } };
  }

  follow(record: Database, settings: BackupSettings): void {
    this.#bases.follow(record);

    const job = JSON.stringify([record.lineage, settings]);
    if (job === this.#job) return;

    this.stop();
    this.#bases.resetBackoff();
    this.#job = job;
    this.#work = new AbortController();
    void this.#supervise(record, settings, this.#work.signal);
  }

  stop(): void {
    this.#work.abort();
  }

  async #supervise(record: Database, settings: BackupSettings, signal: AbortSignal): Promise<void> {
    await this.#parts.context.machine.isAlone;
    for (let failures = 0; !signal.aborted; failures++) {
      const attempt = new AbortController();
      const beganMs = performance.now();
      try {
        if (!existsSync(settings.folder)) throw new Error(`there is no folder ${settings.folder}`);

        const folder = join(settings.folder, record.name);
        await this.#bases.load(folder);
        await this.#parts.gate.whenReachable(signal);

        const chain = await this.#chainIn(folder, record);
        const job = { parts: this.#parts, record, chain, signal: AbortSignal.any([signal, attempt.signal]) };
        await Promise.race([this.#receiveLog(job), this.#bases.run(job, settings)]);
      } catch (error) {
        if (signal.aborted) return;
        this.#logProblem = (error as Error).message;
        this.#bases.onInterruption(this.#logProblem);
      } finally {
        attempt.abort();
      }

      if (performance.now() - beganMs > dataRetryMsMax) failures = 0;
      await pause(Math.min(dataRetryMsMax, dataRetryMs * 2 ** failures));
    }
  }

  /** Continues the newest chain if it is that of this peer, also across failovers. Two peers never write the same files. */
  async #chainIn(folder: string, { lineage }: Database): Promise<string> {
    const prefix = `${lineage}-${standbyNameOf(this.#self)}-`;
    const chains = await chainsIn(folder);
    if (!this.#isChainBroken && basename(chains[0] ?? '').startsWith(prefix)) return chains[0]!;

    const used = new Set((await baseBackupsIn(folder)).map(({ chain }) => chain));
    // A chain without a base backup cannot be restored.
    for (const chain of chains) if (!used.has(chain)) await rm(chain, { recursive: true, force: true });

    const chain = join(folder, prefix + Date.now());
    await mkdir(join(chain, logFolderName), { recursive: true, mode: privateDirectoryMode });
    this.#isChainBroken = false;
    return chain;
  }

  async #receiveLog(job: BackupJob): Promise<void> {
    const words = ['pg_receivewal', '-D', join(job.chain, logFolderName), '--synchronous', '--no-loop'];
    const onOutput = (text: string): void => {
      this.#isChainBroken ||= brokenChainPattern.test(text);
    };

    const steady = setTimeout(() => {
      this.#logProblem = '';
    }, steadyLogMs);
    await runBackupProgram(job, words, { onOutput }).finally(() => clearTimeout(steady));
  }
}
