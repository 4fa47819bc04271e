import { assert } from '../../base/index.ts';
import type { AnyDefinition } from '../definition.ts';
import { checkSubstitute } from '../runtime/blueprint.ts';
import type { Instance } from '../runtime/instance.ts';

/** A completed step of a change. It can be undone until the whole change is settled. */
export interface Settlement {
  settle(): void;
  undo(): void;
}

/**
 * Sets up another definition on the runtime ports of a component, with its state. Pending events stay in place and
 * reach the new handlers. The new instance is passive until the change is settled: then the old children are killed,
 * the old stop hooks run, and the new instance starts. A component with children must be drained first, because events
 * may be pending among them.
 */
export function replace(
  one: Instance,
  definition: AnyDefinition,
  init: unknown,
  migrate: ((state: unknown) => unknown) | undefined,
  isDrained: boolean,
): Settlement {
  checkSubstitute(one.definition, definition, one.path);
  assert(one.state === 'active' || one.state === 'passive', () => `${one.path} is ${one.state}: it cannot be replaced`);
  assert(
    one.occupation === undefined,
    () => `${one.path} is blocked by unfinished work: replace it later, or drain it first`,
  );
  assert(one.isLeaf || isDrained, () => `${one.path} has children: drain it before replacing it`);

  const shared = [...one.children].find(({ owners }) => owners.length > 1);
  assert(shared === undefined, () => `${one.path} shares ${shared?.path}: it cannot be replaced`);

  const before = one.setupResult;
  const state = before.carried?.dump();
  const compositeContent = one.setAside();
  const undo = (): void => {
    one.clear();
    compositeContent.putBack();
    one.setupResult = before;
  };

  try {
    one.definition = definition;
    one.init = init;
    one.setUpAnew();
    if (before.carried !== undefined) one.setupResult.carried?.load(migrate === undefined ? state : migrate(state));
  } catch (error) {
    undo();
    throw error;
  }

  const settle = (): void => {
    compositeContent.destroy();
    one.commitReplacement(before);
  };

  return { undo, settle };
}
