import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Database, type DatabaseState, type DataOrder, shellWord } from '../../../hosting/index.ts';
import { ErrorTail } from '../../instance/errorTail.ts';
import { privateDirectoryMode } from '../../isolation/permissions.ts';
import { baseBackupPollMs, dataRetryMs, dataRetryMsMax } from '../../limits.ts';
import { renameDurably } from '../storeFolder.ts';
import {
  baseBackupsIn,
  baseNameAt,
  chainsIn,
  firstSegmentName,
  logFolderName,
  namesIn,
  removeOldBackups,
  segmentPattern,
} from './backupChains.ts';
import { noCopy } from './copyPhase.ts';
import { type DatabaseParts, outcomeOf } from './postgresHome.ts';
import { standbyNameOf } from './settings.ts';

type BackupSettings = NonNullable<DataOrder['backup']>;

/** The messages by which `pg_receivewal` says that it cannot continue its chain. */
const brokenChainPattern =
  /already been removed|not in this server's history|ahead of the WAL|incorrect size|has \d+ bytes|No such file/;

/** Streams the log of a database into the backup folder, and adds base backups by the schedule of the policy. */
export class Archiver {
  readonly #parts: DatabaseParts;
  #work = new AbortController();
  #job = '';
  #atMs = 0;
  #problem = '';
  #isChainBroken = false;
  readonly #self: string;

  constructor(parts: DatabaseParts, self: string) {
    this.#self = self;
    this.#parts = parts;
  }

  /** Returns the state of this peer's copy, if it has one, with that of the backups. */
  addTo(state: DatabaseState = noCopy): DatabaseState {
    return { ...state, backup: { atMs: this.#atMs, problem: this.#problem } };
  }

  follow(record: Database, settings: BackupSettings): void {
    const job = JSON.stringify([record.lineage, settings]);
    if (job === this.#job) return;
    this.stop();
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
        await this.#parts.gate.whenReachable(signal);
        const chain = await this.#chainIn(join(settings.folder, record.name), record);
        const both = AbortSignal.any([signal, attempt.signal]);
        const receive = ['pg_receivewal', '-D', join(chain, logFolderName), '--synchronous', '--no-loop'];
        await Promise.race([this.#run(record, receive, both), this.#takeBases(record, chain, settings, both)]);
      } catch (error) {
        if (signal.aborted) return;
        this.#problem = (error as Error).message;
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

  /** Ends only by an error. */
  async #takeBases(record: Database, chain: string, settings: BackupSettings, signal: AbortSignal): Promise<void> {
    const { everyMs, keep } = settings;
    const folder = join(chain, '..');
    const bases = await baseBackupsIn(folder);
    let lastMs = bases.find((one) => one.chain === chain)?.atMs ?? 0;
    this.#atMs = bases[0]?.atMs ?? 0;

    for (; ; await pause(baseBackupPollMs, undefined, { signal })) {
      if (Date.now() - lastMs >= everyMs) {
        // The log must begin before the base backup does.
        const first = (await namesIn(join(chain, logFolderName)))
          .filter((name) => segmentPattern.test(name))
          .sort()
          .at(-1);
        if (first === undefined) continue;
        this.#atMs = lastMs = await this.#takeBase(record, chain, first.slice(0, 24), signal);
        await removeOldBackups(folder, keep, lastMs - (keep - 1) * everyMs);
      }
      this.#problem = '';
    }
  }

  /** Returns the time of its end. */
  async #takeBase(record: Database, chain: string, firstSegment: string, signal: AbortSignal): Promise<number> {
    const draft = join(chain, 'draft');
    await rm(draft, { recursive: true, force: true });
    try {
      await this.#run(record, ['pg_basebackup', '-D', draft, '--format=tar', '--checkpoint=fast'], signal);
      await writeFile(join(draft, firstSegmentName), firstSegment);
      const atMs = Date.now();
      await renameDurably(draft, join(chain, baseNameAt(atMs)));
      return atMs;
    } finally {
      await rm(draft, { recursive: true, force: true });
    }
  }

  /** These programs run as the peer, which owns the backup folder. They unpack nothing. */
  async #run({ name, major }: Database, [program, ...words]: readonly string[], signal: AbortSignal): Promise<void> {
    const { context, installations, gate } = this.#parts;
    const path = join(await installations.folderOf(major), program!);
    const command = `exec ${[path, ...words, '--no-password'].map(shellWord).join(' ')}`;
    const request = { release: '/', home: '/', env: await gate.adminLogin(), isForData: true };
    const tail = new ErrorTail();

    const group = context.machine.start({ app: name, isolation: 'none', command }, request, (chunk) => {
      tail.append(chunk);
      this.#isChainBroken ||= program === 'pg_receivewal' && brokenChainPattern.test(String(chunk));
    });

    await outcomeOf(group, tail, program!, signal);
  }
}
