import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Database, type DatabaseState, type DataOrder, shellWord } from '../../../hosting/index.ts';
import { ErrorTail } from '../../instance/errorTail.ts';
import { privateDirectoryMode } from '../../isolation/permissions.ts';
import { baseBackupPollMs, dataRetryMs, dataRetryMsMax } from '../../limits.ts';
import { renameDurably } from '../storeFolder.ts';
import {
  baseBackupsIn,
  baseNameAt,
  firstSegmentName,
  logFolderName,
  namesIn,
  removeOldBackups,
  segmentPattern,
} from './backupChains.ts';
import { noCopy } from './databaseCopy.ts';
import { type DatabaseParts, outcomeOf } from './postgresHome.ts';

type BackupSettings = NonNullable<DataOrder['backup']>;

/** Streams the log of a database into the backup folder, and adds base backups by the schedule of the policy. */
export class Archiver {
  readonly #parts: DatabaseParts;
  #work = new AbortController();
  #job = '';
  #atMs = 0;
  #problem = '';

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
  }

  /** Returns the state of this peer's copy, if it has one, with that of the backups. */
  addTo(state: DatabaseState = noCopy): DatabaseState {
    return { ...state, backup: { atMs: this.#atMs, problem: this.#problem } };
  }

  follow(record: Database, settings: BackupSettings): void {
    const job = JSON.stringify([record.term, settings]);
    if (job === this.#job) return;
    this.stop();
    [this.#job, this.#work] = [job, new AbortController()];
    void this.#supervise(record, settings, this.#work.signal);
  }

  stop(): void {
    this.#work.abort();
  }

  async #supervise(record: Database, settings: BackupSettings, signal: AbortSignal): Promise<void> {
    await this.#parts.context.machine.isAlone;
    let chain: string | undefined;
    for (let failures = 0; !signal.aborted; failures++) {
      const attempt = new AbortController();
      const beganMs = performance.now();
      try {
        if (!existsSync(settings.folder)) throw new Error(`there is no folder ${settings.folder}`);
        await this.#parts.gate.whenReachable(signal);
        chain ??= await newChain(join(settings.folder, record.name), record.term);
        const both = AbortSignal.any([signal, attempt.signal]);
        const receive = ['pg_receivewal', '-D', join(chain, logFolderName), '--synchronous', '--no-loop'];
        await Promise.race([this.#run(record, receive, both), this.#takeBases(record, chain, settings, both)]);
      } catch (error) {
        if (signal.aborted) return;
        this.#problem = (error as Error).message;
        // The log has a gap, or ends in a damaged segment.
        if (/already been removed|incorrect size|has \d+ bytes|No such file/.test(this.#problem)) chain = undefined;
      } finally {
        attempt.abort();
      }
      if (performance.now() - beganMs > dataRetryMsMax) failures = 0;
      await pause(Math.min(dataRetryMsMax, dataRetryMs * 2 ** failures));
    }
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
    const group = context.machine.start({ app: name, isolation: 'none', command }, request, (chunk) =>
      tail.append(chunk),
    );
    await outcomeOf(group, tail, program!, signal);
  }
}

/** Each start of an archiver begins a chain of its own, so that two peers never write the same files. */
async function newChain(folder: string, term: number): Promise<string> {
  const used = new Set((await baseBackupsIn(folder)).map(({ chain }) => chain));
  // A chain without a base backup cannot be restored.
  for (const name of await namesIn(folder))
    if (/^\d+-\d{13}$/.test(name) && !used.has(join(folder, name)))
      await rm(join(folder, name), { recursive: true, force: true });
  const chain = join(folder, `${term}-${Date.now()}`);
  await mkdir(join(chain, logFolderName), { recursive: true, mode: privateDirectoryMode });
  return chain;
}
