import { assert } from '../../base/index.ts';
import type { AnyDefinition, CreateOptions } from '../definition.ts';
import { make } from '../runtime/create.ts';
import type { Instance } from '../runtime/instance.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';
import type { PortSide } from '../runtime/runtimePort.ts';
import type { Settlement } from './replacement.ts';
import { type Subtree, subtreeOf, waitingWithin } from './subtree.ts';

/** Creates a child that stays passive until the change is settled. */
export function add(
  owner: Instance,
  definition: AnyDefinition,
  init: unknown,
  options: CreateOptions,
): { readonly instance: Instance; readonly settlement: Settlement } {
  const instance = make(owner.system, owner, definition, init, options);
  const settle = (): void => {
    if (owner.state === 'active') instance.start();
  };
  return { instance, settlement: { settle, undo: () => instance.kill() } };
}

/** Detaches a component from its owners and channels. It is killed when the change is settled. */
export function remove(one: Instance): Settlement {
  assert(one.state !== 'destroyed', () => `${one.path} was killed already`);
  const subtree = subtreeOf(one);
  const waiting = waitingWithin(subtree);
  assert(waiting === 0, () => `${waiting} events wait for ${one.path}: drain it before removing it`);

  const others = [...subtree.boundary].map((channel) => ({ channel, portSide: farEnd(channel, subtree) }));
  const undos = [...[...subtree.boundary].map(takeOff), ...one.owners.map((owner) => owner.release(one))];
  if (one.system.roots.delete(one)) undos.push(() => void one.system.roots.add(one));

  const undo = (): void => {
    for (const back of undos.toReversed()) back();
  };

  const settle = (): void => {
    for (const { channel, portSide } of others) {
      // Events that it sent while it was drained were kept, and their receivers still wait for them.
      if (portSide !== undefined) channel.passTo(portSide);
      if (portSide?.runtimePort.plan.kind === 'attached') portSide.runtimePort.component.detach(portSide.runtimePort);
      channel.disconnect();
    }
    one.kill();
  };

  return { settle, undo };
}

/** The end of a channel that belongs to other components. */
function farEnd({ provided, required }: RuntimeChannel, { instances }: Subtree): PortSide | undefined {
  return [provided, required].find(
    (portSide) => portSide !== undefined && !instances.has(portSide.runtimePort.component),
  );
}

/** Detaches a channel from its ports. Returns a function that attaches it again. */
export function takeOff(channel: RuntimeChannel): () => void {
  if (channel.state === 'gone') return () => {};

  const { provided, required } = channel;
  channel.unplug('provided');
  channel.unplug('required');
  return () => {
    if (provided !== undefined) channel.plug(provided);
    if (required !== undefined) channel.plug(required);
  };
}
