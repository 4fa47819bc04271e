import { copyBytes, emptyBytes, type Key } from '../../../foundation/base/index.ts';
import type { Answer, CollectionKind, CommandOf, Expiry, SimpleAnswer, SimpleCommand } from '../../command/index.ts';
import { rowOfName } from '../collections/namedRows.ts';
import { movedAtOnceMax } from '../limits.ts';
import { validateContents, validateKey, validateNamed } from '../validation.ts';
import { combinationTask } from './combinationTasks.ts';
import { levelCheck, type MultiCellCommand, reading } from './multiCellCommand.ts';

type Found = SimpleAnswer & { readonly kind: 'value' | 'contents' };

const none: Answer = { kind: 'integer', value: 0 };
const one: Answer = { kind: 'integer', value: 1 };

/** This very object is the answer to a rename or a copy that one transaction cannot execute. */
export const needsStaging: Answer = { kind: 'notDone' };

/** Moves a value from one cell to another: it is read first, and must be unchanged when it is written. */
export function renameTask(command: CommandOf<'rename'>, level: number, mayStage: boolean): MultiCellCommand {
  return reading(
    [readOfSource(command, mayStage), { kind: 'exists', keys: [command.to] }],
    () => renameTask(command, level, mayStage),
    ([found, target]) => {
      if (found?.kind === 'notDone') return needsStaging;
      if (!isFound(found)) return found ?? { kind: 'missing' };
      if (command.whenAbsent && isThere(target)) return { kind: 'notDone' };
      const deletion: SimpleCommand = { kind: 'delete', keys: [command.key] };
      const done = (version: number): Answer => ({ kind: 'ok', version });
      return writing(command, level, found, command.whenAbsent, [deletion], done, () =>
        renameTask(command, level, mayStage),
      );
    },
  );
}

export function copyTask(command: CommandOf<'copy'>, level: number, mayStage: boolean): MultiCellCommand {
  return reading(
    [readOfSource(command, mayStage), { kind: 'exists', keys: [command.to] }],
    () => copyTask(command, level, mayStage),
    ([found, target]) => {
      if (found?.kind === 'notDone') return needsStaging;
      if (!isFound(found)) return found?.kind === 'error' ? found : none;
      if (!command.replaces && isThere(target)) return none;
      return writing(
        command,
        level,
        found,
        !command.replaces,
        [],
        () => one,
        () => copyTask(command, level, mayStage),
      );
    },
  );
}

function readOfSource({ key, to }: CommandOf<'rename' | 'copy'>, mayStage: boolean): SimpleCommand {
  if (!mayStage) return { kind: 'contents', key };

  const countMax = Math.min(movedAtOnceMax.elements, Math.floor(movedAtOnceMax.keyBytes / (to.length + 1)));
  return { kind: 'smallContents', key, countMax };
}

/** Combines sets of several cells. All sets that were read must be unchanged when the result is written. */
export function combineIntoTask({ keys, how, to }: CommandOf<'combineInto'>): MultiCellCommand {
  return keepTask(keys, { kind: 'combine', keys, how }, to, 'set');
}

export function combineScoresIntoTask({ to, ...command }: CommandOf<'combineScoresInto'>): MultiCellCommand {
  return keepTask(command.keys, { ...command, kind: 'combineScores' }, to, 'sortedSet');
}

export function keepSelectedTask({ key, selection, to }: CommandOf<'keepSelected'>): MultiCellCommand {
  return keepTask(
    [key],
    { kind: 'collectionRead', key, of: 'sortedSet', at: { kind: 'selected', selection } },
    to,
    'sortedSet',
  );
}

/** Stores the result of a read as a collection at another key. */
function keepTask(keys: readonly Key[], found: SimpleCommand, to: Key, of: CollectionKind): MultiCellCommand {
  const again = (): MultiCellCommand => keepTask(keys, found, to, of);
  const store = ([versions, combined]: readonly SimpleAnswer[]): Answer | MultiCellCommand => {
    if (versions?.kind !== 'versions' || combined?.kind !== 'elements') return combined ?? none;

    // The answer is valid during this turn only, so its values are copied.
    const rows = combined.elements.map(({ name, value }) => ({ name: rowOfName(name), value: copyBytes(value) }));
    const put: SimpleCommand = { kind: 'replace', key: to, of, rows, expiresAtMs: undefined };
    const checks = new Map(keys.map((key, i) => [key, versions.versions[i]!]));
    return {
      work: { checks: [...checks].map(([key, version]) => ({ key, version })), ranges: [], commands: [put] },
      isRead: false,
      answer: ([done]) => (done?.kind === 'error' ? done : { kind: 'integer', value: rows.length }),
      conflict: again,
    };
  };

  if (found.kind === 'combine' || found.kind === 'combineScores') return combinationTask(found, store);
  return reading([{ kind: 'versions', keys }, found], again, store);
}

export function moveMemberTask(command: CommandOf<'moveMember'>, level: number): MultiCellCommand {
  const { key, to, member } = command;
  return reading(
    [
      { kind: 'versions', keys: [key, to] },
      { kind: 'collectionRead', key, of: 'set', at: { kind: 'holds', names: [member] } },
      { kind: 'collectionRead', key: to, of: 'set', at: { kind: 'size' } },
    ],
    () => moveMemberTask(command, level),
    ([versions, held, target]) => {
      if (versions?.kind !== 'versions' || held?.kind !== 'flags') return held ?? none;
      if (versions.versions[0] === 0) return none;
      if (target?.kind === 'error') return target;
      if (!held.flags[0]) return none;

      const refused = validateKey(to, level) ?? validateNamed(to, 'set', member, 0, level);
      if (refused !== undefined) return refused;

      const [ofKey, ofTarget] = versions.versions;
      const add = { kind: 'add', elements: [{ name: member, value: emptyBytes }], whenAbsent: true } as const;
      const commands: SimpleCommand[] = [
        { kind: 'collectionEdit', key, of: 'set', does: { kind: 'remove', names: [member] } },
        { kind: 'collectionEdit', key: to, of: 'set', does: add },
        ...levelCheck(to, level),
      ];
      const checks = [
        { key, version: ofKey! },
        { key: to, version: ofTarget! },
      ];
      return {
        work: { checks, ranges: [], commands },
        isRead: false,
        answer: ([, added]) => (added?.kind === 'error' ? added : one),
        conflict: () => moveMemberTask(command, level),
      };
    },
  );
}

/** Writes the value to another key, if the original is unchanged. */
function writing(
  { key, to }: CommandOf<'rename' | 'copy'>,
  level: number,
  found: Found,
  whenAbsent: boolean,
  further: readonly SimpleCommand[],
  done: (version: number) => Answer,
  again: () => MultiCellCommand,
): Answer | MultiCellCommand {
  const rows = found.kind === 'contents' ? found.rows : [];
  const refused = validateContents(to, found.kind === 'contents' ? found.of : 'plain', rows, level);
  if (refused !== undefined) return refused;

  const checks = [{ key, version: found.version }, ...(whenAbsent ? [{ key: to, version: 0 }] : [])];
  return {
    work: { checks, ranges: [], commands: [putOf(to, found), ...further, ...levelCheck(to, level)] },
    isRead: false,
    answer: ([answer], version) => (answer?.kind === 'error' ? answer : done(version)),
    conflict: again,
  };
}

/** The command that writes the value. The answer is valid during this turn only, so its bytes are copied. */
function putOf(key: Key, found: Found): SimpleCommand {
  const { expiresAtMs } = found;
  if (found.kind === 'contents') {
    const rows = found.rows.map(({ name, value }) => ({ name, value: copyBytes(value) }));
    return { kind: 'replace', key, of: found.of, rows, expiresAtMs };
  }
  const expiry: Expiry = expiresAtMs === undefined ? { kind: 'never' } : { kind: 'at', atMs: expiresAtMs };
  return { kind: 'put', key, value: copyBytes(found.value), when: { kind: 'always' }, expiry, returnPrevious: false };
}

function isFound(answer: SimpleAnswer | undefined): answer is Found {
  return answer?.kind === 'value' || answer?.kind === 'contents';
}

function isThere(answer: SimpleAnswer | undefined): boolean {
  return answer?.kind === 'integer' && answer.value !== 0;
}
