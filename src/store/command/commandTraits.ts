import {
  type Bytes,
  enclosingRange,
  fullRange,
  type Key,
  keyAfter,
  parse,
  prefixRange,
  type Range,
} from '../../foundation/base/index.ts';
import {
  type Command,
  type CommandOf,
  commandRows,
  command as commandSchema,
  type SimpleCommand,
  simpleRows,
} from './command.ts';
import { type Derived, type Footprint, hasKeys, rangeOfKeys } from './commandRow.ts';
import { operationGroup } from './operation.ts';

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

/** A command in memory has a kind and no tag, so the kind is the index. A Map is faster here than an object. */
const derivedByKind = new Map(Object.entries(commandRows).map(([kind, row]) => [kind, row.derived]));
const simpleKinds = new Set(Object.keys(simpleRows));

function derivedOf({ kind }: Command): Derived {
  return derivedByKind.get(kind)!;
}

/** True for commands that change no key. They need no session. */
export function isRead(command: Command): boolean {
  return command.kind === 'transaction' ? command.commands.every(isRead) : derivedOf(command).isRead;
}

/** Whether a command is allowed inside a transaction. */
export function isSimple(command: Command): command is SimpleCommand {
  return simpleKinds.has(command.kind);
}

export function isFeed(command: Command): command is CommandOf<'changes' | 'events'> {
  return command.kind === 'changes' || command.kind === 'events';
}

export function isScript(command: Command): command is CommandOf<'script' | 'readScript'> {
  return command.kind === 'script' || command.kind === 'readScript';
}

/** Whether the answer is short, whatever the keys contain. */
export function isBrief(command: SimpleCommand): boolean {
  return derivedOf(command).isBrief(command);
}

/** Whether a command adds no data, so that a cell with a full disk still executes it. */
export function needsNoSpace(command: Command): boolean {
  return 'commands' in command ? command.commands.every(needsNoSpace) : derivedOf(command).needsNoSpace(command);
}

/** The feature level that a command needs, with the commands that it contains. */
export function levelOf(command: Command): number {
  let level = derivedOf(command).level(command);
  if ('commands' in command) for (const one of command.commands) level = Math.max(level, levelOf(one));
  return level;
}

/** `needsNoSpace` for all operations of an encoded group. */
export function needsNoSpaceIn(group: Bytes): boolean {
  const parsed = parse(operationGroup, group);
  const commands = parsed.ok ? parsed.value.operations.map(({ command }) => parse(commandSchema, command)) : [];
  return parsed.ok && commands.every((one) => one.ok && needsNoSpace(one.value));
}

/**
 * The smallest range that contains all keys of a command. It decides where the command is sent. Undefined for a command
 * without keys, which is sent to the cell of its session.
 */
export function rangeOf(command: Command): Range | undefined {
  if (command.kind === 'transaction') return rangeOfWork(command);
  if (command.kind !== 'scriptEffects') return derivedOf(command).range(command);
  return rangeOfKeys([command.at, ...command.checks.map(({ key }) => key)]);
}

/** The key of a `get` or `put`. Comparing it is much cheaper than comparing the end of `rangeOf`, a new string. */
export function plainKeyOf(command: Command): Key | undefined {
  return command.kind === 'get' || command.kind === 'put' ? command.key : undefined;
}

function rangeOfWork({ checks, ranges, commands }: Work): Range | undefined {
  const parts: (Range | undefined)[] = [rangeOfKeys(checks.map((check) => check.key))];
  for (const { from, to } of ranges) parts.push({ from, to });
  for (const one of commands) parts.push(rangeOf(one));
  let whole: Range | undefined;
  for (const part of parts) if (part !== undefined) whole = whole === undefined ? part : enclosingRange(whole, part);
  return whole;
}

/** The keys that locks and permissions apply to. */
export function footprintOf(command: Command): Footprint {
  if (command.kind === 'scriptEffects')
    return footprintOfWork({ checks: command.checks, ranges: [], commands: command.commands });
  const hasWork = command.kind === 'transaction' || command.kind === 'prepare';
  return hasWork ? footprintOfWork(command) : derivedOf(command).footprint(command);
}

export function footprintOfWork({ checks, ranges, commands }: Work): Footprint {
  const [first] = commands;
  if (first !== undefined && commands.length + checks.length + ranges.length === 1) return footprintOf(first);

  const all = { reads: checks.map(({ key }) => key), ranges: [] as Range[], writes: [] as Key[], clears: false };
  for (const { from, to } of ranges) if (hasKeys({ from, to })) all.ranges.push({ from, to });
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

/** Whether commands of this kind are split into a part for each cell. */
export function canSplit(command: Command): command is SimpleCommand {
  return derivedOf(command).canSplit;
}

/** Whether the cells with these spans can execute their parts of a command independently. */
export function isDivisible(command: SimpleCommand, spans: readonly Range[]): boolean {
  return derivedOf(command).isDivisible(command, spans);
}

/** The part of a divisible command that concerns the keys of a span; undefined if it has no keys there. */
export function commandIn(command: SimpleCommand, span: Range): SimpleCommand | undefined {
  return derivedOf(command).partIn(command, span);
}

/** The same command with a prefix before each of its keys. A range without an end stops at the end of the prefix. */
export function withPrefix<C extends Command>(command: C, prefix: Key): C {
  if (command.kind !== 'transaction') return derivedOf(command).withPrefix(command, prefix);
  const endOf = ({ to }: Range) => (to === undefined ? prefixRange(prefix).to : prefix + to);
  return {
    ...command,
    checks: command.checks.map((check) => ({ ...check, key: prefix + check.key })),
    ranges: command.ranges.map((range) => ({ ...range, from: prefix + range.from, to: endOf(range) })),
    commands: command.commands.map((one) => withPrefix(one, prefix)),
  };
}
