import { type Bytes, bytesOfKey, bytesOfText, checksum, emptyBytes, fullRange } from '../foundation/base/index.ts';
import {
  type AppliedGroup,
  type CellRow,
  type CellState,
  isLaidOutByKey,
  type LogPosition,
  type MergeStage,
  type SplitOff,
} from '../store/state/index.ts';
import type { ChangeRecord } from './workloads/watchClients.ts';

/** The effect of a log entry on the state of its cell. Configurations are left out. */
export type AppliedEntry = { readonly cell: string; readonly position: LogPosition } & (
  | { readonly kind: 'apply'; readonly batch: Bytes }
  | { readonly kind: 'skip'; readonly now: MergeStage | undefined }
  | { readonly kind: 'raise'; readonly level: number }
  | { readonly kind: 'split'; readonly upper: SplitOff }
  | { readonly kind: 'unite'; readonly upper: string }
);

/** The entries applied by all replicas of a run. At the same log position they must have applied the same entry. */
export class AppliedLog {
  /** Records the changes if the run has watch clients. */
  changes: ChangeRecord | undefined;
  readonly #entries = new Map<string, { readonly mark: number; readonly peer: string }>();
  readonly violations: string[] = [];
  /** The cell of each state. */
  readonly cells = new WeakMap<CellState, string>();
  readonly #onApplied: ((entry: AppliedEntry) => void) | undefined;

  /** `onApplied` is called once for each entry, when the first replica applies it. */
  constructor(onApplied?: (entry: AppliedEntry) => void) {
    this.#onApplied = onApplied;
  }

  report(entry: AppliedEntry): void {
    if (!this.#entries.has(`${entry.cell}/${entry.position.index}`)) this.#onApplied?.(entry);
  }

  note(cell: string, peer: string, { epoch, index }: LogPosition, mark: number): void {
    const place = `${cell}/${index}`;
    const known = this.#entries.get(place);
    if (known === undefined) {
      this.#entries.set(place, { mark, peer });
    } else if (known.mark !== mark) {
      this.violations.push(
        `CELL: ${peer} came to something else than ${known.peer} at index ${index} (epoch ${epoch}) of cell ${cell}`,
      );
    }
  }
}

/** Checksum of an entry and its results. It must be the same on every replica. */
function markOf(batch: Bytes, groups: readonly AppliedGroup[]): number {
  let mark = checksum(batch);
  for (const { results } of groups) {
    for (const { sequence, result } of results) mark = Math.imul(mark ^ sequence, 0x01000193) ^ checksum(result);
  }
  return mark >>> 0;
}

/**
 * Checksum of everything that a new cell begins with, except its items and elements: of those each replica returns only the ones
 * that its engine may lack. The rows of a set have a different order on each replica, so their checksums are added up.
 */
function markOfSplit(cell: string, rows: readonly CellRow[]): number {
  let mark = checksum(bytesOfText(cell));
  for (const { key, value } of rows) {
    if (!isLaidOutByKey(key)) mark = (mark + (checksum(bytesOfKey(key)) ^ checksum(value ?? emptyBytes))) >>> 0;
  }
  return mark;
}

/** The command that reads all changes of the last applied entry. */
function changesOf({ history }: CellState) {
  const limits = { rowsMax: 1e6, bytesMax: 1e9 };
  return {
    kind: 'changes',
    ...fullRange,
    since: history.currentPosition,
    ...limits,
    waits: false,
    locks: true,
  } as const;
}

/**
 * The methods that change the state, which also record what they did. Nothing is recorded for a damaged state: it is
 * discarded, and its results are never used.
 */
function loggedMethods(
  state: CellState,
  cell: string,
  peer: string,
  log: AppliedLog,
): Pick<CellState, 'apply' | 'skip' | 'raise' | 'split' | 'unite'> {
  return {
    apply: (position, batch): readonly AppliedGroup[] => {
      const groups = state.apply(position, batch);
      if (state.isDamaged) return groups;
      log.report({ kind: 'apply', cell, position, batch });
      log.note(cell, peer, position, markOf(batch, groups));
      log.changes?.note(cell, position.index, () => state.changes(changesOf(state)));
      return groups;
    },
    skip: (position, now) => {
      log.report({ kind: 'skip', cell, position, now });
      log.note(cell, peer, position, -1);
      state.skip(position, now);
    },
    raise: (position, level) => {
      log.report({ kind: 'raise', cell, position, level });
      log.note(cell, peer, position, -1 - level);
      state.raise(position, level);
    },
    unite: (position, upper) => {
      const united = state.unite(position, upper);
      if (state.isDamaged) return united;
      log.report({ kind: 'unite', cell, position, upper: log.cells.get(upper.itself)! });
      log.note(cell, peer, position, markOfSplit(cell, united.taken));
      return united;
    },
    split: (position, upper) => {
      const given = state.split(position, upper);
      if (state.isDamaged) return given;
      log.report({ kind: 'split', cell, position, upper });
      log.note(cell, peer, position, markOfSplit(upper.cell, given.rows));
      return given;
    },
  };
}

function countingOf(state: CellState): Pick<CellState, 'countSome' | 'hurry' | 'seeAll' | 'isSeen'> {
  return {
    countSome: (keysMax) => state.countSome(keysMax),
    hurry: (isNeeded) => state.hurry(isNeeded),
    seeAll: () => state.seeAll(),
    isSeen: () => state.isSeen(),
  };
}

/** Wraps a state so that it records what it applies. Otherwise it behaves like the wrapped one. */
export function observed(state: CellState, cell: string, peer: string, log: AppliedLog): CellState {
  const methods = loggedMethods(state, cell, peer, log);
  log.cells.set(state.itself, cell);
  return {
    get applied() {
      return state.applied;
    },
    get timeMs() {
      return state.timeMs;
    },
    get version() {
      return state.version;
    },
    get loadSampler() {
      return state.loadSampler;
    },
    get level() {
      return state.level;
    },
    get size() {
      return state.size;
    },
    get transactions() {
      return state.transactions;
    },
    get history() {
      return state.history;
    },
    set history(past) {
      state.history = past;
      // Transactions that a merge decided are changes as well.
      log.changes?.note(cell, state.applied.index, () => state.changes(changesOf(state)));
    },
    get itself() {
      return state.itself;
    },
    get stage() {
      return state.stage;
    },
    get isCounted() {
      return state.isCounted;
    },
    examine: (upper) => state.examine(upper),
    closing: (group) => state.closing(group),
    get isDamaged() {
      return state.isDamaged;
    },
    get pendingBytes() {
      return state.pendingBytes;
    },
    get unflushedBytes() {
      return state.unflushedBytes;
    },
    ...methods,
    changes: (request) => state.changes(request),
    read: (command, nowMs, waitedMs) => state.read(command, nowMs, waitedMs),
    find: (request, clock) => state.find(request, clock),
    ...countingOf(state),
    ...storingOf(state),
  };
}

function storingOf(
  state: CellState,
): Pick<
  CellState,
  | 'displacements'
  | 'isStagingAcross'
  | 'walk'
  | 'scriptClock'
  | 'draftEntry'
  | 'isLocked'
  | 'whenSettled'
  | 'nextExpiryMs'
  | 'isDecidedUpTo'
  | 'overdue'
  | 'flushSome'
  | 'freeze'
  | 'committed'
  | 'load'
> {
  return {
    scriptClock: state.scriptClock,
    draftEntry: (entry) => state.draftEntry(entry),
    displacements: () => state.displacements(),
    isStagingAcross: (border) => state.isStagingAcross(border),
    walk: (from, keysMax) => state.walk(from, keysMax),
    isLocked: (command) => state.isLocked(command),
    whenSettled: (run) => state.whenSettled(run),
    nextExpiryMs: () => state.nextExpiryMs(),
    isDecidedUpTo: (timeMs) => state.isDecidedUpTo(timeMs),
    overdue: (nowMs) => state.overdue(nowMs),
    flushSome: (bytesMin) => state.flushSome(bytesMin),
    freeze: () => state.freeze(),
    committed: () => state.committed(),
    load: (range) => state.load(range),
  };
}

/** Charges the peer of a state for each command that it executes. */
export function charged(
  state: CellState,
  charge: (what: 'readMs' | 'writeMs', commands: number) => void,
  onRead?: (result: Bytes) => void,
): CellState {
  const { apply, read, find } = state;
  return Object.defineProperties(state, {
    apply: {
      value: (...applied: Parameters<CellState['apply']>) => {
        const groups = apply(...applied);
        for (const { results } of groups) charge('writeMs', results.length);
        return groups;
      },
    },
    read: {
      value: (...args: Parameters<CellState['read']>) => {
        charge('readMs', 1);
        const result = read(...args);
        if (typeof result !== 'string') onRead?.(result);
        return result;
      },
    },
    find: {
      value: (...args: Parameters<CellState['find']>) => {
        charge('readMs', 1);
        return find(...args);
      },
    },
  });
}
