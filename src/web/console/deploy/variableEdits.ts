import type { Changed } from '../../../management/httpApi/index.ts';

export const unusedAdvice = 'A variable that a Compose file names, and that had no value, needs a new deployment.';

/** A change that is not saved yet. A value of null removes the variable. */
export interface VariableEdit {
  readonly name: string;
  readonly value: string | null;
}

/** Returns the body of one request for all edits. Rows that are still empty are left out. */
export function valuesOf(edits: readonly VariableEdit[]): Readonly<Record<string, string | null>> {
  const given = edits.filter(({ name, value }) => name !== '' || value !== '');
  if (given.some(({ name }) => name === '')) throw new Error('A value has no name. Nothing was changed.');

  const twice = given.find(({ name }, i) => given.findIndex((other) => other.name === name) !== i);
  if (twice !== undefined) throw new Error(`${twice.name} is there twice. Nothing was changed.`);

  return Object.fromEntries(given.map(({ name, value }) => [name, value]));
}

/** Returns the sentences about saved variables. */
export function savedText(app: string, { release, waitingRelease, unused = [], overridden = [] }: Changed): string {
  const unexplained = unused.filter((name) => overridden.every((one) => one.name !== name));
  const lines = [
    'The variables are saved.',
    release !== undefined && `v${release} of ${app} has them.`,
    waitingRelease !== undefined && `${app} is stopped, and gets them with v${waitingRelease} when you start it.`,
    unexplained.length > 0 && `No service reads ${unexplained.join(', ')} yet. ${unusedAdvice}`,
    ...overridden.map(({ name, source, isApplied }) =>
      isApplied
        ? `${name} came from ${source}. Change it there too, or the next deployment brings the old value back.`
        : `The services keep the value of ${name} from ${source}.`,
    ),
  ];

  return lines.filter(Boolean).join(' ');
}
