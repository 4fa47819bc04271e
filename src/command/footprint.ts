import { fullRange, type Key, keyAfter, type Range, unreachable } from '../base/index.ts';
import type { Command, SimpleCommand } from './command.ts';

/** What a command reads and writes. It must not overtake an undecided transaction on the same keys. */
export interface Footprint {
  readonly reads: readonly Key[];
  readonly ranges: readonly Range[];
  readonly writes: readonly Key[];
  /** It deletes all keys of the cell. */
  readonly clears: boolean;
}

/** The checks and commands of a transaction, or of the part of one that concerns a single cell. */
export interface Work {
  readonly checks: readonly { readonly key: Key; readonly version: number }[];
  readonly ranges: readonly {
    readonly from: Key;
    readonly to: Key | undefined;
    readonly count: number;
    readonly newestVersion: number;
  }[];
  readonly commands: readonly SimpleCommand[];
}

const none: readonly never[] = [];
const nothing: Footprint = { reads: none, ranges: none, writes: none, clears: false };

export function footprintOf(command: Command): Footprint {
  switch (command.kind) {
    case 'transaction':
    case 'prepare':
      return footprintOfWork(command);
    case 'openSession':
    case 'resolve':
    case 'resolveAt':
    case 'border':
    case 'merge':
    case 'arrange':
    case 'inquire':
    case 'settle':
    case 'forget':
    // Keys are counted without regard to undecided transactions.
    case 'count':
    case 'countCell':
    // A change is not reported before it is committed.
    case 'changes':
      return nothing;
    case 'clear':
    case 'clearCell':
      return { ...nothing, clears: true };
    // A key that a transaction is about to write cannot be reserved by others. It is released only after the write, so
    // that a watch sees the write first.
    case 'reserve':
    case 'release':
      return { ...nothing, reads: [command.key] };
    default:
      return footprintOfSimple(command);
  }
}

export function footprintOfWork({ checks, ranges, commands }: Work): Footprint {
  const [first] = commands;
  if (first !== undefined && commands.length + checks.length + ranges.length === 1) return footprintOf(first);
  const all = { reads: checks.map(({ key }) => key), ranges: [] as Range[], writes: [] as Key[], clears: false };
  for (const { from, to } of ranges) if (isSome({ from, to })) all.ranges.push({ from, to });
  for (const one of commands) {
    const part = footprintOf(one);
    // Loops, because this runs for every vote on every member, and nested lists would cost more than everything else.
    for (const key of part.reads) all.reads.push(key);
    for (const range of part.ranges) all.ranges.push(range);
    for (const key of part.writes) all.writes.push(key);
    all.clears ||= part.clears;
  }
  return all;
}

/** Every key and range that is read or written, as ranges. */
export function rangesOf({ reads, ranges, writes, clears }: Footprint): Range[] {
  if (clears) return [fullRange];
  const all = [...ranges];
  for (const key of reads) all.push({ from: key, to: keyAfter(key) });
  for (const key of writes) all.push({ from: key, to: keyAfter(key) });
  return all;
}

function footprintOfSimple(command: Exclude<SimpleCommand, { kind: 'count' | 'clear' }>): Footprint {
  switch (command.kind) {
    case 'get':
    case 'length':
    case 'part':
    case 'lifetime':
    case 'collectionRead':
    case 'typeOf':
    case 'contents':
    case 'renew':
    case 'wait':
      return { ...nothing, reads: [command.key] };
    case 'getMany':
    case 'exists':
    case 'versions':
    case 'combine':
    case 'combineScores':
      return { ...nothing, reads: command.keys };
    case 'combineInto':
    case 'combineScoresInto':
      return { ...nothing, reads: command.keys, writes: [command.to] };
    case 'copy':
    case 'keepSelected':
      return { ...nothing, reads: [command.key], writes: [command.to] };
    case 'range':
      return isSome(command) ? { ...nothing, ranges: [{ from: command.from, to: command.to }] } : nothing;
    case 'put':
    case 'take':
    case 'increment':
    case 'incrementDecimal':
    case 'append':
    case 'overwrite':
    case 'setExpiry':
    case 'getAndExpire':
    case 'persist':
    case 'collectionEdit':
    case 'replace':
      return writing([command.key]);
    case 'putMany':
      return writing(command.entries.map(({ key }) => key));
    case 'delete':
    case 'popFirst':
      return { ...nothing, writes: command.keys };
    case 'rename':
    case 'moveMember':
    case 'moveElement':
      return { ...nothing, writes: [command.key, command.to] };
    default:
      return unreachable(command);
  }
}

/** Every field is named, because spreading costs ten times as much and this runs for each write that meets a lock. */
function writing(writes: readonly Key[]): Footprint {
  return { reads: none, ranges: none, writes, clears: false };
}

function isSome({ from, to }: Range): boolean {
  return to === undefined || from < to;
}
