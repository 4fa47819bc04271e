import { Random } from '../../src/foundation/base/index.ts';
import { type Action, actions } from './actions.ts';
import { type Fault, faults } from './faults.ts';

const actionDuringFaultChance = 0.3;

/** A fault, an action, or an action during a fault. */
export interface Step {
  readonly fault: Fault | undefined;
  readonly action: Action | undefined;
  /** Chooses the machines and the length. */
  readonly random: Random;
}

export const stepNames: readonly string[] = [...faults, ...actions].map(({ name }) => name);

/** Yields the steps of a seed without end. Each name has its turn before any is repeated. */
export function* plan(seed: number, names: readonly string[]): Generator<Step> {
  const random = new Random(seed);
  const repeatable = actions.filter(({ name, isRepeatable }) => isRepeatable && names.includes(name));

  while (names.length > 0) {
    for (const name of random.shuffle(names)) {
      const fault = faults.find((one) => one.name === name);
      const isMixed = fault !== undefined && repeatable.length > 0 && random.chance(actionDuringFaultChance);
      const action = isMixed ? random.pick(repeatable) : actions.find((one) => one.name === name);

      yield { fault, action, random: random.fork() };
    }
  }
}
