import { prefixRange } from '../../../../foundation/base/index.ts';
import { textOfThrown } from '../loopPass.ts';
import { isOfLaterVersion, stateIn } from './activation/stateForms.ts';
import type { CallableHost } from './callableHost.ts';
import { labelOf, RangeKeys, readPage } from './keys.ts';
import { rangeCount } from './limits.ts';
import type { CallableProgram } from './program.ts';
import { decoded, type StoredComponent, storedComponent } from './storedValues.ts';

/**
 * Tries to convert one stored state of each range. `done` gets a reason if most fail: then this release must not run.
 * A single damaged state does not stop an application from starting.
 */
export function checkRelease(host: CallableHost, program: CallableProgram, done: (problem?: string) => void): void {
  const problems: string[] = [];
  let states = 0;
  let unanswered = rangeCount;

  for (let range = 0; range < rangeCount; range++) {
    const { records } = new RangeKeys(program.definition.name, range);

    host.call({ ...readPage(prefixRange(records)), rowsMax: 1 }, (answer) => {
      const [row] = answer?.kind === 'rows' ? answer.rows : [];
      const stored = row && decoded(storedComponent, row.value);
      const problem = stored && problemOf(host, program, stored);
      if (stored?.content.saved !== undefined) states++;
      if (problem !== undefined) problems.push(problem);

      if (--unanswered === 0) done(2 * problems.length > states ? problems[0] : undefined);
    });
  }
}

function problemOf(host: CallableHost, program: CallableProgram, stored: StoredComponent): string | undefined {
  const { saved } = stored.content;
  if (saved === undefined || isOfLaterVersion(saved, program)) return undefined;

  try {
    stateIn(saved, program, host.values);
    return undefined;
  } catch (thrown) {
    const label = labelOf({ type: program.definition.name, name: stored.name });
    return `the state of ${label} does not load: ${textOfThrown(thrown)}`;
  }
}
