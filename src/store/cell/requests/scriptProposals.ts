import type { Bytes } from '../../../foundation/base/index.ts';
import { type CellState, type DraftedEntry, WrittenKeys } from '../../state/index.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Entry } from '../consensus/entry.ts';
import type { LogClock } from '../consensus/logClock.ts';

/** Has the state run the scripts of the next entry, and tells it what the entries in flight write. */
export class ScriptProposals {
  readonly #state: CellState;
  /** The written keys of each entry in flight. They reference its whole trial, so applied entries are dropped. */
  #writes = new Map<Entry, WrittenKeys>();
  /** The applied index at which the first waiting script could not run. Only the next entry can change that. */
  #stuckAt = -1;
  /** The clock of the ballot in which scripts last ran. */
  #logClock: LogClock | undefined;

  constructor(state: CellState) {
    this.#state = state;
  }

  /** Returns the log time for the next entry with scripts (SCRIPT-6). */
  nextTimeMs(logClock: LogClock): number {
    const { scriptClock } = this.#state;
    const { latestMs, nowMs } = logClock;
    if (logClock !== this.#logClock) scriptClock.onLeading(latestMs, nowMs);
    this.#logClock = logClock;

    return Math.max(nowMs, scriptClock.entryMsMin);
  }

  /** Undefined if nothing can be proposed before the next entry is applied. */
  draft(groups: readonly Bytes[], timeMs: number, { log }: Acceptor): DraftedEntry | undefined {
    const { index } = this.#state.applied;
    if (this.#stuckAt === index && log.end > index) return undefined;

    const writes = new Map<Entry, WrittenKeys>();
    for (let i = index + 1; i <= log.end; i++) {
      const entry = log.get(i);
      if (entry.kind === 'batch') writes.set(entry, this.#writes.get(entry) ?? WrittenKeys.of(entry.batch));
    }
    this.#writes = writes;

    const drafted = this.#state.draftEntry({ timeMs, groups, inFlight: [...writes.values()] });
    const isWhole = drafted.groups.length === groups.length && drafted.rest === undefined;
    this.#stuckAt = isWhole ? -1 : index;
    return drafted;
  }

  onProposed(entry: Entry, { written }: DraftedEntry): void {
    this.#writes.set(entry, written);
  }
}
