import { type AnyDefinition, crossingsOf, type Definition, onDecoded, type Ports } from '../index.ts';
import { ringBytes } from './limits.ts';
import { WorkerProxy } from './workerProxy.ts';

/** Where a component runs: in the thread of its owner, or in a worker of its own. */
export type Placement =
  | { readonly in: 'here' }
  | {
      readonly in: 'worker';
      /** The module that exports the definition. The worker imports it. */
      readonly module: URL;
      /** The name of the export. */
      readonly export: string;
      /** Size of the ring buffer in each direction, in bytes; a power of two. */
      readonly ringBytes?: number;
    };

/**
 * Returns a definition with the same ports and init whose instances run at the given placement. Create, connect and
 * supervise them like any other. For a worker, each event of the ports needs a schema, and the init must be cloneable.
 * If the worker dies, the component fails and events on the way are lost. A restart creates a new worker.
 */
export function place<P extends Ports, R extends Ports, I, S>(
  definition: Definition<P, R, I, S>,
  placement: Placement,
): Definition<P, R, I, S> {
  if (placement.in === 'here') return definition;

  const placed = definition as unknown as AnyDefinition;
  const hears = crossingsOf(placed, 'hears');
  const says = crossingsOf(placed, 'says');
  const setup: AnyDefinition['setup'] = (context, init) => {
    const { module, export: name } = placement;
    const order = { module: module.href, name, init };
    const workerProxy = new WorkerProxy(context, order, { hears, says }, placement.ringBytes ?? ringBytes);
    for (const [index, one] of hears.entries())
      onDecoded(context[one.side][one.port]!, one, (payload) => workerProxy.send(index, payload));
    context.onStart(() => workerProxy.start());
    context.onStop(() => workerProxy.stop());
    context.onEnd(() => workerProxy.end());
  };

  return { ...placed, setup } as unknown as Definition<P, R, I, S>;
}
