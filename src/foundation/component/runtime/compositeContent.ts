import type { AnyDefinition, LifecycleState } from '../definition.ts';
import type { State } from '../state.ts';
import type { AttributeValues } from './attributeValues.ts';
import { type Children, listChildren } from './children.ts';
import type { Hooks } from './hooks.ts';
import type { Instance } from './instance.ts';
import { eachChannel } from './portChannels.ts';
import type { RuntimeChannel } from './runtimeChannel.ts';
import type { Handlers, RuntimePort } from './runtimePort.ts';

/**
 * Everything that a setup created in a component. A replacement sets it aside, and restores it if the replacement
 * fails.
 */
export interface SetupResult {
  readonly definition: AnyDefinition;
  readonly init: unknown;
  readonly state: LifecycleState;
  readonly generation: number;
  readonly attributes: AttributeValues | undefined;
  readonly startHooks: Hooks;
  readonly stopHooks: Hooks;
  readonly endHooks: Hooks;
  readonly carried: State<unknown> | undefined;
  readonly handlers: readonly Handlers[];
}

/**
 * The contents of a composite besides its own ports: children, attached ports, and the channels from its ports to the
 * inside. They are set aside while another setup is tried, and then either restored or destroyed.
 */
export class CompositeContent {
  readonly #owner: Instance;
  readonly #children: Children;
  readonly #runtimePorts: RuntimePort[];
  readonly #undos: (() => void)[] = [];
  readonly #channels: RuntimeChannel[] = [];

  constructor(owner: Instance, children: Children) {
    this.#owner = owner;
    this.#children = children;
    this.#runtimePorts = owner.runtimePorts;
    for (const runtimePort of owner.runtimePorts) {
      const isAttached = runtimePort.plan.kind === 'attached';
      for (const channel of [...eachChannel(runtimePort.endsAt(!isAttached))]) this.#takeOff(channel, runtimePort);
    }

    owner.runtimePorts = owner.runtimePorts.filter(({ plan }) => plan.kind !== 'attached');
  }

  /** Detaches the ends that belong to this runtime port. */
  #takeOff(channel: RuntimeChannel, runtimePort: RuntimePort): void {
    this.#channels.push(channel);
    for (const end of ['provided', 'required'] as const) {
      const portSide = channel[end];
      if (portSide?.runtimePort !== runtimePort) continue;
      channel.unplug(end);
      this.#undos.push(() => channel.plug(portSide));
    }
  }

  get children(): readonly Instance[] {
    return listChildren(this.#children);
  }

  putBack(): void {
    this.#owner.runtimePorts = this.#runtimePorts;
    this.#owner.compositeContent = this.#children;
    for (const undo of this.#undos.toReversed()) undo();
  }

  destroy(): void {
    for (const child of this.children.toReversed()) child.killFor(this.#owner);
    for (const channel of this.#channels) channel.disconnect();
  }
}
