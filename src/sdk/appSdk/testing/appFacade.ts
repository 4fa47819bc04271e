import type { AnyEvents } from '../../../foundation/component/index.ts';
import type { App } from '../app.ts';
import type { Components } from '../callable/callables.ts';
import type { AnyCalls, HasCalls, Stub } from '../callable/definition.ts';
import { functionsFor } from '../callable/stub.ts';
import { shown } from '../core/index.ts';
import { spreadMs, takeoverMs } from './limits.ts';
import type { SimulatedApp } from './simulatedApp.ts';
import type { Simulation } from './simulation.ts';

/** `caller`: the instance from which the test calls. */
export function appFacade(simulation: Simulation, caller: App): SimulatedApp {
  const { scheduler, deployment } = simulation;
  const waitFor = <T>(promise: Promise<T>): Promise<T> => scheduler.waitFor(promise);

  function use<C extends AnyCalls, E extends AnyEvents>(type: HasCalls<C, E>): Components<C, E> {
    const components = caller.use(type);
    const get = (name: string): Stub<C> => {
      const stub = components.get(name) as Record<string, (...args: unknown[]) => Promise<unknown>>;
      return functionsFor(type.calls, (method, args) => waitFor(stub[method]!(...args)));
    };

    return { ...components, get, delete: (name) => waitFor(components.delete(name)) };
  }

  function run(name: string, ...rest: readonly unknown[]): Promise<void> {
    // Its leases and its passes need each heartbeat.
    scheduler.busyUntilMs = Infinity;
    return waitFor(deployment.deploy(name, async (app) => Reflect.apply(app.run, app, [name, ...rest])));
  }

  return {
    store: simulation.store,
    use,
    run,
    async serve(type) {
      const components = use(type);
      await waitFor(deployment.deploy(type.name, (app) => app.serve(type)));
      await simulation.advance(spreadMs);
      return components;
    },
    async advance(ms) {
      if (!(Number.isFinite(ms) && ms >= 0)) throw new TypeError(`advance needs milliseconds, not ${shown(ms)}.`);
      await simulation.advance(ms);
    },
    crash: () => waitFor(deployment.crash()).then(() => simulation.advance(takeoverMs)),
    close: () => waitFor(deployment.close()),
  };
}
