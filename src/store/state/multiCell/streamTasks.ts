import { type Key, must } from '../../../foundation/base/index.ts';
import {
  type CommandOf,
  lowestId,
  type SimpleAnswer,
  type SimpleCommand,
  type StreamResult,
} from '../../command/index.ts';
import { resultWithout } from '../streams/deliveries.ts';
import { type MultiCellCommand, reading } from './multiCellCommand.ts';

/** Reads as a group in several cells. The groups are looked up first, so that a missing one prevents all deliveries. */
export function readGroupTask(command: CommandOf<'readGroup'>): MultiCellCommand {
  const { group, sources } = command;
  const at = {
    kind: 'pending',
    group,
    consumer: undefined,
    first: lowestId,
    last: lowestId,
    countMax: 0,
    idleMsMin: 0,
  } as const;
  const again = (): MultiCellCommand => readGroupTask(command);
  const lookups = sources.map(({ key }): SimpleCommand => ({ kind: 'streamRead', key, at }));

  return reading(lookups, again, (found) => {
    if (found.some(({ kind }) => kind === 'error')) return { kind: 'streams', results: found.map(resultOfLookup) };
    return {
      work: { checks: [], ranges: [], commands: [command] },
      isRead: false,
      answer: ([answer]) => answer!,
      conflict: again,
    };
  });
}

function resultOfLookup(answer: SimpleAnswer): StreamResult {
  return resultWithout(answer.kind !== 'error' ? 'nothing' : answer.problem === 'wrongType' ? 'wrongType' : 'noGroup');
}

/** Joins the results of the cells in the order of the sources. A key may occur several times. */
export function joinStreams(
  { sources }: CommandOf<'readStreams' | 'readGroup'>,
  parts: readonly { readonly command: SimpleCommand; readonly answer: SimpleAnswer }[],
): SimpleAnswer {
  const cursors = new Map<Key, Iterator<StreamResult, undefined>>();
  for (const { command, answer } of parts) {
    if (!('sources' in command) || answer.kind !== 'streams') continue;
    const cursor = answer.results.values();
    for (const { key } of command.sources) cursors.set(key, cursor);
  }
  return {
    kind: 'streams',
    results: sources.map(({ key }) => must(cursors.get(key)?.next().value, 'a stream has no result')),
  };
}
