import { type PointData, pointNameOf, type RestorePoint, type Uncovered } from '../../../apps/hosting/index.ts';

export function listText(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

export function namesText(parts: readonly { readonly name: string }[]): string {
  return listText(parts.map(({ name }) => name));
}

export function uncoveredText({ name, reason }: Uncovered): string {
  return `No restore point has ${name}, because ${reason}.`;
}

/** Says what a new point has and lacks. `point`: undefined if it has nothing, and was not stored. */
export function takenLines({ uncovered }: PointData, point: RestorePoint | undefined): readonly string[] {
  if (point === undefined) return uncovered.map(uncoveredText);

  const name = pointNameOf(point.number);
  return [
    `Restore point ${name} has ${listText([`v${point.release.number}`, ...point.parts.map((part) => part.name)])}.`,
    ...uncovered.map((part) => `Warning: ${name} lacks ${part.name}, because ${part.reason}.`),
  ];
}

export function restoreCommandOf(app: string, { number }: Pick<RestorePoint, 'number'>): string {
  return `selfman apps restore ${app} --point ${pointNameOf(number)}`;
}

export function titleForCopy(copy: string): string {
  return `for the copy ${copy}`;
}

export const withoutPointAdvice = 'To go on without one, add --without-point';

export const missedStart = 'no restore point can have ';

export function missedText({ name, reason }: Uncovered): string {
  return `${missedStart}${name} now: ${reason}`;
}
