import type { Instance } from './instance.ts';

/** Functions that a setup registered for when its component starts, stops or ends. */
export type Hooks = (() => void)[] | undefined;

/** Runs hooks in order. An error is a fault of the component, and the remaining hooks are skipped. */
export function runHooks(one: Instance, event: string, hooks: Hooks): void {
  if (hooks === undefined) return;
  try {
    for (const hook of hooks) hook();
  } catch (error) {
    one.fail({ path: one.path, event, error });
  }
}

/** Runs all hooks of a component that is being removed. Errors are recorded, and the remaining hooks still run. */
export function runAllHooks(one: Instance, hooks: Hooks): void {
  for (const hook of hooks ?? []) {
    try {
      hook();
    } catch (error) {
      one.system.record({ path: one.path, event: 'stop', error });
    }
  }
}
