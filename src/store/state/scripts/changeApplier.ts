import {
  assert,
  type ByteSlice,
  type Bytes,
  bytesEqual,
  contains,
  type Key,
  must,
  parse,
} from '../../../foundation/base/index.ts';
import { type AppliedOperation, cellOfSession, movedResult, type NetChange, netChange } from '../../command/index.ts';
import { keptBytes } from '../commands/cachedResults.ts';
import { type Item, itemIn, noExpiry } from '../item.ts';
import type { LoadSampler } from '../loadSampler.ts';
import type { Session, Sessions } from '../sessions.ts';
import type { ScriptCell } from './cellStore.ts';

/** A group of an entry. */
export interface ParsedGroup {
  readonly session: string;
  readonly acknowledgedBelow: number;
  readonly operations: readonly AppliedOperation[];
  readonly storeEpoch?: number | undefined;
}

/** The operation of a script. */
interface Caller {
  readonly session: Session;
  readonly operation: AppliedOperation;
}

type Items = readonly (Item | undefined)[];

/** Applies the net change of the scripts of one entry. */
export class ChangeApplier {
  /** The name of the cell. */
  readonly #name: string;
  readonly #cell: ScriptCell;
  readonly #sessions: Sessions;
  readonly #sampler: LoadSampler;

  constructor(name: string, cell: ScriptCell, sessions: Sessions, sampler: LoadSampler) {
    this.#name = name;
    this.#cell = cell;
    this.#sessions = sessions;
    this.#sampler = sampler;
  }

  /** Returns the results of the scripts by their operations; undefined if the change is outdated, and has no effect. */
  apply(encoded: ByteSlice, groups: readonly ParsedGroup[]): ReadonlyMap<AppliedOperation, Bytes> | undefined {
    const { data, trials } = this.#cell;
    const kept = trials.trialOf(encoded);
    const change = kept?.change ?? decoded(encoded);

    const callers = this.#holds(change) ? this.#callersOf(change, groups) : undefined;
    if (callers === undefined) {
      trials.revert();
      trials.pauseAfter(data.timeMs);
      return undefined;
    }

    if (kept === undefined && change.keys.some(({ key }) => trials.hasWritten(key))) trials.revert();

    const items = kept?.items ?? this.#itemsOf(change);
    const lastItems = lastItemsOf(change, items);
    if (data.changeWriter.isOn) this.#record(change, lastItems);

    if (kept === undefined) data.changeWriter.mute(() => this.#write(change, lastItems));
    else this.#adopt(kept.trial.oldItems, lastItems);

    data.lastChange = change.firstVersion;
    this.#report(change, items, lastItems);
    return this.#answer(change, callers, encoded.end - encoded.at);
  }

  /** SCRIPT-1: all keys are as the scripts found them, and no lock stands in the way. */
  #holds({ firstVersion, follows, keys, writes }: NetChange): boolean {
    const { data, trials, range } = this.#cell;
    if (firstVersion <= data.version || data.unconvertedFrom !== undefined) return false;
    if (follows !== undefined && follows !== data.lastChange) return false;

    for (const { key, version } of keys) {
      if (!contains(range, key)) return false;

      const item = trials.appliedItemOf(key, data.find(key));
      if ((item !== undefined && item.endsAtMs > data.timeMs ? item.version : 0) !== version) return false;
    }
    if (data.intents.isFree && data.reservations.isFree) return true;

    const written = writes.map(({ key }) => keys[key]!.key);
    const footprint = { reads: keys.map(({ key }) => key), writes: written, ranges: [], clears: false };
    return data.intents.blocking(footprint) === undefined && data.reservations.rivalOf(footprint, []) === undefined;
  }

  /**
   * Returns undefined if a script is a repetition, overtakes the operation that it must follow, or is fenced (TX-1, TX-8,
   * TX-33).
   */
  #callersOf({ scripts, keys }: NetChange, groups: readonly ParsedGroup[]): readonly Caller[] | undefined {
    const all: { group: ParsedGroup; operation: AppliedOperation }[] = [];
    for (const group of groups) for (const operation of group.operations) all.push({ group, operation });

    const taken = new Map<Session, Set<number>>();
    const callers: Caller[] = [];

    for (const { place, span } of scripts) {
      const { group, operation } = must(all[place], 'a script of a net change has no operation');
      const session = this.#sessions.get(group.session);
      if (session === undefined || cellOfSession(session.id) !== this.#name) return undefined;

      const { storeEpoch } = group;
      const fences = this.#cell.data.storeFences;
      if (fences.mayRefuse(storeEpoch) && span.some((key) => fences.refusesKey(keys[key]!.key, storeEpoch)))
        return undefined;

      const earlier = taken.get(session) ?? new Set();
      if (!isNext(operation, session, Math.max(session.floor, group.acknowledgedBelow), earlier)) return undefined;

      taken.set(session, earlier.add(operation.sequence));
      callers.push({ session, operation });
    }

    return callers;
  }

  #itemsOf({ writes }: NetChange): Items {
    const { slabs } = this.#cell.data.history;

    return writes.map(({ item: { bytes, at, end } }) =>
      at === end ? undefined : must(itemIn(slabs.keep(bytes, at, end - at)), 'an item of a net change is invalid'),
    );
  }

  /** The rows of its scripts cannot be told apart, so all changes get one version. */
  #record({ firstVersion, keys, emptied, rows }: NetChange, lastItems: ReadonlyMap<Key, Item | undefined>): void {
    const { data, trials } = this.#cell;
    const { changeWriter } = data;
    for (const index of emptied) changeWriter.removeElements(keys[index]!.key, firstVersion);

    for (const [key, item] of lastItems) {
      const old = trials.appliedItemOf(key, data.find(key));
      if (item?.isPlain === false && !keepsRows(old, item, data.timeMs)) changeWriter.removeElements(key, firstVersion);
      changeWriter.put(key, item, firstVersion);
    }

    for (const { key, name, value, isNew } of rows)
      changeWriter.putElement(keys[key]!.key, name, value, isNew, firstVersion);
  }

  #write({ keys, emptied, rows }: NetChange, lastItems: ReadonlyMap<Key, Item | undefined>): void {
    const { data } = this.#cell;
    const { elements } = data;
    for (const index of emptied) elements.clearOf(keys[index]!.key);

    for (const [key, item] of lastItems) {
      const old = data.find(key);
      const isKept = keepsRows(old, item, data.timeMs);
      if (old?.isPlain === false && !isKept) elements.clearOf(key);
      if (item?.isPlain === false && !isKept) elements.admitEmpty(key, item.kind);

      data.exchange(key, old, item);
    }

    for (const { key, name, value, isNew } of rows)
      if (value === undefined) elements.delete(keys[key]!.key, name);
      else elements.setCopy(keys[key]!.key, name, value, isNew);
  }

  #adopt(oldItems: ReadonlyMap<Key, Item | undefined>, lastItems: ReadonlyMap<Key, Item | undefined>): void {
    const { data, trials } = this.#cell;
    trials.adoptFirst();

    for (const [key, old] of oldItems)
      if (old !== undefined && lastItems.get(key) === undefined)
        data.newestRemoved = Math.max(data.newestRemoved, old.version);
  }

  /** Tells the change feeds, the blocked clients and the next purge. */
  #report(change: NetChange, items: Items, lastItems: ReadonlyMap<Key, Item | undefined>): void {
    const { firstVersion, keys, causes, writes } = change;
    const { data } = this.#cell;

    for (let i = 0; i < writes.length; i++) {
      const write = writes[i]!;
      const item = items[i];
      const { cause, isNew } = causes[write.cause]!;
      const kind = item === undefined ? 'delete' : item.isPlain ? 'put' : 'edit';
      data.history.add(kind, keys[write.key]!.key, firstVersion + write.step, item, cause, isNew);
    }

    for (const [key, item] of lastItems) {
      data.waiters.onChange(key, item?.kind, data.timeMs);
      if (item !== undefined && item.dueAtMs !== noExpiry) data.noteExpiries(1);
    }
  }

  #answer(change: NetChange, callers: readonly Caller[], bytes: number): ReadonlyMap<AppliedOperation, Bytes> {
    const { firstVersion, keys, scripts } = change;
    const { data, spans } = this.#cell;
    const results = new Map<AppliedOperation, Bytes>();

    for (const [index, { step, result, span }] of scripts.entries()) {
      const { session, operation } = callers[index]!;
      const answer = keptBytes({ kind: 'ran', result }, false);
      if (operation.sequence >= session.floor) this.#sessions.keep(session, operation.sequence, answer);
      results.set(operation, answer);
      data.version = firstVersion + step;

      const used = span.map((key) => keys[key]!.key);
      spans.note(used, data.timeMs);
      this.#sampler.note({ kind: 'versions', keys: used }, bytes / scripts.length, true);
    }

    return results;
  }
}

function keepsRows(old: Item | undefined, item: Item | undefined, timeMs: number): boolean {
  return old?.isPlain === false && item?.isPlain === false && old.endsAtMs > timeMs;
}

function lastItemsOf({ keys, writes }: NetChange, items: Items): ReadonlyMap<Key, Item | undefined> {
  const lastItems = new Map<Key, Item | undefined>();
  for (let i = 0; i < writes.length; i++) lastItems.set(keys[writes[i]!.key]!.key, items[i]);

  return lastItems;
}

function decoded({ bytes, at, end }: ByteSlice): NetChange {
  const parsed = parse(netChange, bytes, at, end);
  assert(parsed.ok, 'the net change of an entry cannot be read');

  return parsed.value;
}

/** `earlier`: the scripts of the session that come before it in the same change. */
function isNext({ sequence, after }: AppliedOperation, session: Session, floor: number, earlier: Set<number>): boolean {
  if (sequence < floor || session.results.has(sequence) || earlier.has(sequence)) return false;
  if (after === 0 || after < floor || earlier.has(after)) return true;

  const followed = session.results.get(after);
  return followed !== undefined && !bytesEqual(followed, movedResult);
}
