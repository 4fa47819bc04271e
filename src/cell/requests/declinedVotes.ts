import { type Bytes, encode, parse } from '../../base/index.ts';
import { command, operationGroup } from '../../command/index.ts';

type Votes = 'all' | 'runs';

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
  if (which === 'runs' && !parsed.value.how.isRun) return bytes;

  return encode(command, { ...parsed.value, how: { ...parsed.value.how, waits: false, isDeclined: true } });
}
