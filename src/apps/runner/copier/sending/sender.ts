import { monotonicMs, never, sleep, wallMsOf } from '../clock.ts';
import { type FileTree, type Steps, textOf } from '../fileTree.ts';
import {
  alignPassesMax,
  alignPassMsMax,
  idlePollMs,
  idleRoundsMax,
  roundMs,
  suspendMsMax,
  sweepMsPerEntry,
} from '../limits.ts';
import type { Coverage, Link } from '../messages.ts';
import { Backlog } from './backlog.ts';
import { Databases } from './databases.ts';
import { PlainFiles } from './plainFiles.ts';
import { RemoteCopy } from './remoteCopy.ts';
import { RoundBudget, Slice } from './roundBudget.ts';
import { finishBefore, Suspension } from './suspension.ts';
import { noSweep, Sweep, type SweepParts } from './sweep.ts';

export interface SenderInit {
  readonly tree: FileTree;
  readonly link: Link;
  /** A folder for temporary files. */
  readonly scratch: string;
  readonly onSuspend: (mustSuspend: boolean) => void;
}

/** The result of a round. Times are monotonic. */
export interface Round {
  readonly beganMs: number;
  /** Null until the copy was complete once. */
  readonly coverage: Coverage | null;
  /** The copy has all that was written before the last mark. */
  readonly isComplete: boolean;
  /** Work is left, so the next round should follow at once. */
  readonly isBusy: boolean;
  readonly bytes: number;
  /** Names a file that cannot be read, or cannot be read consistently. */
  readonly problem: string | undefined;
}

/** Keeps one copy of a folder up to date. */
export class Sender {
  readonly #parts: SweepParts;
  readonly #budget = new RoundBudget();
  readonly #suspension: Suspension;
  #sweep: Sweep | undefined;
  #swept = noSweep;
  #markMs = monotonicMs();
  #databaseMarkMs = this.#markMs;
  /** Counts the entries that sweeps and large files have changed on the copy. */
  #fileChanges = 0;
  #followedMs = never;
  #turn = 0;

  constructor({ tree, link, scratch, onSuspend }: SenderInit) {
    const copy = new RemoteCopy(link, scratch);
    const backlog = new Backlog();
    this.#suspension = new Suspension(onSuspend);
    const databases = new Databases(tree, copy, this.#suspension, (path, ms) => backlog.add(path, ms));
    this.#parts = { tree, copy, backlog, databases, plainFiles: new PlainFiles(tree, copy) };
  }

  /** Begins to send all that was written until now, including writes that changed no file time. */
  mark(): void {
    this.#markMs = monotonicMs();
    this.#databaseMarkMs = this.#markMs;
  }

  /** Sends one update: the new commits, and then as much of the other files as fits into the round. */
  round(): Round {
    const beganMs = monotonicMs();
    this.#parts.databases.update(this.#databaseMarkMs);

    return this.#finishRound(beganMs);
  }

  #finishRound(beganMs: number): Round {
    const { copy, databases, backlog } = this.#parts;
    const slice = new Slice(copy.sent, this.#budget);
    this.#sendFiles(slice);
    this.#fileChanges += slice.used.entries;

    const commitsMs = Math.min(beganMs, databases.syncedMs);
    const filesMs = Math.min(this.#filesMs, commitsMs);
    const coverage = filesMs === never ? null : { commitsMs, filesMs };
    const problem = backlog.problem ?? databases.problem;

    const sentMs = monotonicMs();
    copy.commit(wallMsOf(beganMs), coverage && { commitsMs: wallMsOf(commitsMs), filesMs: wallMsOf(filesMs) });
    this.#budget.adapt(slice.used, monotonicMs() - sentMs);

    const isBusy = this.#hasFilesToSend || databases.hasUpdates;
    return { beganMs, coverage, isComplete: filesMs >= this.#markMs, isBusy, bytes: this.#swept.bytes, problem };
  }

  /** Runs rounds until the copy has all that was written until now, and returns its size. Throws if a file prevents that. */
  complete(): number {
    this.mark();

    for (let idleRounds = 0; ;) {
      const { isComplete, isBusy } = this.round();
      if (isComplete) return this.#swept.bytes;
      if (isBusy) continue;

      const { problem, paths } = this.#parts.backlog;
      if (problem !== undefined) throw new Error(problem);
      if (++idleRounds > idleRoundsMax)
        throw new Error(`${textOf(paths[0] ?? '.')} changes faster than it can be copied`);

      sleep(Math.min(roundMs, idleRounds * idlePollMs));
    }
  }

  /**
   * KEEP-11: brings a complete copy to the state of one moment, so that programs find what a crash would leave. Returns
   * false if the files never rest, and comparing them takes longer than writers may be suspended.
   */
  align(): boolean {
    let passMs = 0;

    for (let i = 0; i < alignPassesMax; i++) {
      const beganMs = monotonicMs();
      if (finishBefore(beganMs + alignPassMsMax, this.#compareAgain())) return true;
      passMs = monotonicMs() - beganMs;
    }

    return passMs < suspendMsMax && this.#suspension.run(() => this.#compareAgain());
  }

  /** Sends the commits, and then compares all other files. If none differs, the copy has the moment between the two. */
  *#compareAgain(): Steps<boolean> {
    const changes = this.#fileChanges;
    const beganMs = monotonicMs();
    for (; this.#parts.databases.syncedMs < beganMs; yield) this.round();

    this.#markMs = monotonicMs();
    for (; this.#filesMs < this.#markMs; yield) this.#finishRound(monotonicMs());

    return this.#fileChanges === changes;
  }

  /** Reads the logs of busy databases, if that is due. Called between rounds too. */
  followLogs(): void {
    if (monotonicMs() - this.#followedMs < idlePollMs) return;

    this.#parts.databases.followLogs();
    this.#followedMs = monotonicMs();
  }

  get #filesMs(): number {
    return Math.min(this.#swept.beganMs, this.#parts.backlog.sinceMs);
  }

  get #hasFilesToSend(): boolean {
    return this.#sweep !== undefined || this.#parts.backlog.hasTransfers;
  }

  get #isSweepDue(): boolean {
    const { backlog } = this.#parts;
    const { beganMs, entries } = this.#swept;
    const isAwaited = this.#filesMs < this.#markMs && !backlog.hasTransfers && backlog.problem === undefined;
    const pauseMs = entries * sweepMsPerEntry;

    return isAwaited || pauseMs < roundMs || monotonicMs() >= beganMs + pauseMs;
  }

  /** The sweep gets the round first. Large files get the rest, and at least one step. */
  #sendFiles(slice: Slice): void {
    const { backlog } = this.#parts;
    if (this.#sweep !== undefined) this.#sweep.isDisturbed = true;
    else if (this.#isSweepDue) this.#sweep = new Sweep(this.#parts, this.#swept, this.#markMs);

    while (this.#sweep !== undefined && !slice.isOver) {
      const step = this.#sweep.steps.next();
      this.followLogs();
      if (!step.done) continue;

      this.#swept = step.value;
      this.#sweep = undefined;
    }

    do {
      backlog.step(this.#turn++);
      this.followLogs();
    } while (backlog.hasTransfers && !slice.isOver);
  }
}
