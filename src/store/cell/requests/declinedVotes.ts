import { type Bytes, encode, parse } from '../../../foundation/base/index.ts';
import { command, operationGroup } from '../../command/index.ts';

export type Votes = 'all' | 'runs' | 'runs that do not wait';

/** Returns a group in which each `prepare` gets the vote `busy`. Its coordinator then tries again. */
export function withDeclinedVotes(group: Bytes, which: Votes = 'all'): Bytes {
  const parsed = parse(operationGroup, group);
  if (!parsed.ok) return group;

  const operations = parsed.value.operations.map((one) => ({ ...one, command: declined(one.command, which) }));
  return encode(operationGroup, { ...parsed.value, operations });
}

function declined(bytes: Bytes, which: Votes): Bytes {
  const parsed = parse(command, bytes);
  if (!parsed.ok || parsed.value.kind !== 'prepare') return bytes;

  const { isRun, waits } = parsed.value.how;
  const isDeclined = which === 'all' || (isRun && (which === 'runs' || !waits));
  if (!isDeclined) return bytes;

  return encode(command, { ...parsed.value, how: { ...parsed.value.how, waits: false, isDeclined: true } });
}
