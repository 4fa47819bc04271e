import { type Bytes, parse } from '../base/index.ts';
import type { Edit } from './collectionCommand.ts';
import { type Command, command, isRead } from './command.ts';
import { operationGroup } from './operation.ts';

/** Commands that remove data, and those without which a removal cannot begin or end. */
const removals: ReadonlySet<Command['kind']> = new Set([
  ...(['delete', 'take', 'clear', 'clearCell', 'setExpiry', 'getAndExpire', 'popFirst'] as const),
  ...(['openSession', 'resolve', 'resolveAt', 'inquire', 'settle', 'forget', 'renew', 'release', 'wait'] as const),
]);
const removingEdits: ReadonlySet<Edit['kind']> = new Set([
  'remove',
  'removeIn',
  'removeValues',
  'takeRandom',
  'pop',
  'trim',
]);

/** Whether a command adds no data, so that a cell with a full disk still executes it. */
export function needsNoSpace(one: Command): boolean {
  if ('commands' in one) return one.commands.every(needsNoSpace);
  if (one.kind === 'collectionEdit') return removingEdits.has(one.does.kind);
  return removals.has(one.kind) || isRead(one);
}

/** The same for all operations of an encoded group. */
export function needsNoSpaceIn(group: Bytes): boolean {
  const parsed = parse(operationGroup, group);
  const commands = parsed.ok ? parsed.value.operations.map((operation) => parse(command, operation.command)) : [];
  return parsed.ok && commands.every((one) => one.ok && needsNoSpace(one.value));
}
