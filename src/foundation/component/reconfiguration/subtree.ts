import { allWithin } from '../reflection/graph.ts';
import type { Instance } from '../runtime/instance.ts';
import { eachChannel } from '../runtime/portChannels.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';

/** A component with all components that it owns, as one unit. */
export interface Subtree {
  readonly instances: ReadonlySet<Instance>;
  /** Channels that connect it to other components. */
  readonly boundary: ReadonlySet<RuntimeChannel>;
  /** Channels with both ends inside. */
  readonly inner: ReadonlySet<RuntimeChannel>;
}

export function subtreeOf(instance: Instance): Subtree {
  const instances = new Set(allWithin([instance]));
  const boundary = new Set<RuntimeChannel>();
  const inner = new Set<RuntimeChannel>();
  for (const one of instances) {
    for (const runtimePort of one.runtimePorts) {
      for (const channel of [...eachChannel(runtimePort.endsAt(false)), ...eachChannel(runtimePort.endsAt(true))]) {
        const isInner = [channel.provided, channel.required].every(
          (portSide) => portSide !== undefined && instances.has(portSide.runtimePort.component),
        );
        (isInner ? inner : boundary).add(channel);
      }
    }
  }

  return { instances, boundary, inner };
}

/**
 * Number of pending events within a subtree: in its components' queues, in held channels inside, and in work that
 * blocks a component.
 */
export function waitingWithin({ instances, inner }: Subtree): number {
  const [one] = instances;
  const counts = one!.system.countWaiting();
  let waiting = 0;
  for (const instance of instances) {
    waiting += (counts.get(instance) ?? 0) + instance.parked + (instance.occupation === undefined ? 0 : 1);
  }

  for (const channel of inner) waiting += channel.waiting;
  return waiting;
}
