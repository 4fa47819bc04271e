import type { Key } from '../../../foundation/base/index.ts';
import type { Answer, CollectionQuery, CommandOf, Element, SimpleAnswer, SimpleCommand } from '../../command/index.ts';
import { NameMap } from '../collections/nameMap.ts';
import { probedBytesMax, probedNamesMax, probedRatioMin } from '../limits.ts';
import { elementOfMember } from '../sortedSets/member.ts';
import { inOrder, united, weightedScore } from '../sortedSets/scoreCombination.ts';
import { type MultiCellCommand, reading } from './multiCellCommand.ts';

type Combination = CommandOf<'combine' | 'combineScores'>;
/** Gets the versions of the keys and the result of their combination, both of one moment. */
type OnResult = (answers: readonly SimpleAnswer[]) => Answer | MultiCellCommand;

interface Input {
  readonly key: Key;
  readonly of: 'set' | 'sortedSet';
  readonly weight: number;
  readonly count: number;
}

/**
 * Combines collections of several cells. An intersection with a small one, or a difference of a small one, looks its
 * members up in the others. Otherwise each cell returns its whole part.
 */
export function combinationTask(command: Combination, onResult: OnResult): MultiCellCommand {
  const whole = (): MultiCellCommand => reading([{ kind: 'versions', keys: command.keys }, command], whole, onResult);
  if (command.how === 'union') return whole();

  const kinds: Input['of'][] = command.kind === 'combine' ? ['set'] : ['set', 'sortedSet'];
  const weights = command.kind === 'combine' ? [] : command.weights;
  const candidates = command.keys.map((key, i) => kinds.map((of) => ({ key, of, weight: weights[i] ?? 1 })));
  const sizeReads = candidates.flat().map((candidate) => readOf(candidate, { kind: 'size' }));

  return reading(sizeReads, whole, (sizes) => {
    const inputs = candidates.flatMap(
      (ofKey, i) => inputAmong(ofKey, sizes.slice(i * kinds.length, (i + 1) * kinds.length)) ?? [],
    );
    if (inputs.length < command.keys.length) return whole();
    if (command.how === 'intersection') inputs.sort((a, b) => a.count - b.count);

    const { count } = inputs[0]!;
    const isSmall = count <= probedNamesMax && inputs.some((other) => other.count > probedRatioMin * count);
    return isSmall ? probingTask(command, inputs, whole, onResult) : whole();
  });
}

/** The candidate with the type that its key has. Undefined if the key has another type. */
function inputAmong(candidates: readonly Omit<Input, 'count'>[], sizes: readonly SimpleAnswer[]): Input | undefined {
  for (const [i, size] of sizes.entries())
    if (size.kind === 'integer') return { ...candidates[i]!, count: Number(size.value) };
  return undefined;
}

/** Reads the members of the first input, and then their values in all inputs. */
function probingTask(
  command: Combination,
  inputs: readonly Input[],
  whole: () => MultiCellCommand,
  onResult: OnResult,
): MultiCellCommand {
  const first = inputs[0]!;
  return reading([readOf(first, { kind: 'elements' })], whole, ([listed]) => {
    if (listed?.kind !== 'elements') return whole();

    const names = listed.elements.map(({ name }) => name);
    if (inputs.length * names.reduce((sum, name) => sum + name.length + 1, 0) > probedBytesMax) return whole();

    const probes = inputs.map((input) => readOf(input, { kind: 'values', names }));
    const reads: SimpleCommand[] = [
      { kind: 'versions', keys: command.keys },
      readOf(first, { kind: 'size' }),
      ...probes,
    ];
    return reading(reads, whole, ([versions, size, ...probed]) => {
      const found = probed.flatMap((answer) => (answer.kind === 'many' ? [elementsIn(names, answer.answers)] : []));
      // The first input may have got a new member since its names were read.
      const isComplete = found.length === inputs.length && size?.kind === 'integer' && size.value === found[0]!.length;
      if (!isComplete) return whole();
      return onResult([versions!, { kind: 'elements', elements: combined(command, inputs, found), next: undefined }]);
    });
  });
}

function elementsIn(names: readonly Key[], values: readonly SimpleAnswer[]): Element[] {
  return values.flatMap((one, i) => (one.kind === 'value' ? { name: names[i]!, value: one.value } : []));
}

function combined(command: Combination, inputs: readonly Input[], found: readonly Element[][]): Element[] {
  const scores = inputs.map(
    ({ of, weight }, i) => new NameMap(found[i]!.map(({ name, value }) => [name, weightedScore(of, value, weight)])),
  );
  if (command.kind === 'combineScores')
    return inOrder(united(scores, command.how, command.aggregate)).map(elementOfMember);

  const kept = united(scores, command.how, 'sum');
  return found[0]!.filter(({ name }) => kept.has(name));
}

function readOf({ key, of }: Pick<Input, 'key' | 'of'>, at: CollectionQuery): SimpleCommand {
  return { kind: 'collectionRead', key, of, at };
}
