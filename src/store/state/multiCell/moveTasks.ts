import { copyBytes } from '../../../foundation/base/index.ts';
import type { Answer, CommandOf, SimpleCommand } from '../../command/index.ts';
import { validateContents } from '../validation.ts';
import { longKeyCheck, type MultiCellCommand, reading } from './multiCellCommand.ts';

/** Moves an element from one cell to another: it is read first, and must be unchanged when it is written. */
export function moveElementTask(command: CommandOf<'moveElement'>, level: number): MultiCellCommand {
  const { key, to, fromEnd, toEnd } = command;
  const at = fromEnd ? -1 : 0;
  const commands: SimpleCommand[] = [
    { kind: 'versions', keys: [key, to] },
    { kind: 'collectionRead', key, of: 'list', at: { kind: 'slice', first: at, last: at } },
    { kind: 'collectionRead', key: to, of: 'list', at: { kind: 'size' } },
  ];
  const again = (): MultiCellCommand => moveElementTask(command, level);

  return reading(commands, again, ([versions, found, target]) => {
    if (versions?.kind !== 'versions' || found?.kind !== 'elements') return found ?? missing;

    const [first] = found.elements;
    if (first === undefined) return missing;
    if (target?.kind === 'error') return target;

    const refused = validateContents(to, 'list', [first], level);
    if (refused !== undefined) return refused;

    // The answer is valid during this turn only, so the value is copied.
    const value = copyBytes(first.value);
    const pop: SimpleCommand = {
      kind: 'collectionEdit',
      key,
      of: 'list',
      does: { kind: 'pop', count: 1, atEnd: fromEnd },
    };
    const push = { kind: 'push', values: [value], atEnd: toEnd, whenPresent: false } as const;
    const checks = [key, to].map((one, i) => ({ key: one, version: versions.versions[i]! }));
    const edits: SimpleCommand[] = [pop, { kind: 'collectionEdit', key: to, of: 'list', does: push }];
    return {
      work: { checks, ranges: [], commands: [...edits, ...longKeyCheck(to, level)] },
      isRead: false,
      answer: ([, pushed], version) =>
        pushed?.kind === 'error' ? pushed : { kind: 'value', value, version, expiresAtMs: undefined },
      conflict: again,
    };
  });
}

/** Finds the first key that is not empty. Only those before it must be unchanged, so its producers cause no conflict. */
export function popFirstTask(command: CommandOf<'popFirst'>): MultiCellCommand {
  const { keys, of, count, atEnd } = command;
  const sizes = keys.map((key): SimpleCommand => ({ kind: 'collectionRead', key, of, at: { kind: 'size' } }));
  const again = (): MultiCellCommand => popFirstTask(command);
  return reading([{ kind: 'versions', keys }, ...sizes], again, ([versions, ...found]) => {
    if (versions?.kind !== 'versions') return versions ?? missing;

    const place = found.findIndex((one) => one.kind !== 'integer' || one.value !== 0);
    const holder = found[place];
    if (holder === undefined) return missing;
    if (holder.kind !== 'integer') return holder;

    const key = keys[place]!;
    const before = new Map(keys.slice(0, place).map((one, i) => [one, versions.versions[i]!]));
    return {
      work: {
        checks: [...before].map(([one, version]) => ({ key: one, version })),
        ranges: [],
        commands: [{ kind: 'collectionEdit', key, of, does: { kind: 'pop', count, atEnd } }],
      },
      isRead: false,
      answer([taken]) {
        if (taken?.kind === 'error') return taken;

        const hasTaken = taken?.kind === 'elements' && taken.elements.length > 0;
        return hasTaken ? { ...taken, kind: 'popped', key } : again();
      },
      conflict: again,
    };
  });
}

const missing: Answer = { kind: 'missing' };
