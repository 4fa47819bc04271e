import type { Result } from '../../base/index.ts';
import type { Channel } from '../channel.ts';
import type { AnyHandle, LifecycleState } from '../definition.ts';
import { offerValue, RuntimeAttribute } from '../runtime/attributeValues.ts';
import { RuntimeHandle } from '../runtime/create.ts';
import type { Instance } from '../runtime/instance.ts';
import { eachChannel } from '../runtime/portChannels.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';
import type { PortSide, RuntimePort } from '../runtime/runtimePort.ts';
import type { Graph } from './graph.ts';

/** Any node that a path can find. */
export type GraphNode = SystemNode | ComponentNode | PortNode | ChannelNode | AttributeNode;

/** The system itself: the parent of all components without an owner. */
export class SystemNode {
  readonly kind = 'system';
  readonly name = '';
  readonly path = '';
  /** The object that the node represents: the same in every graph. */
  readonly target: object;
  readonly graph: Graph;

  constructor(graph: Graph, target: object) {
    this.graph = graph;
    this.target = target;
  }

  get children(): readonly ComponentNode[] {
    return this.graph.roots;
  }
}

/** A component. */
export class ComponentNode {
  readonly kind = 'component';
  readonly target: Instance;
  readonly graph: Graph;
  #attributes: readonly AttributeNode[] | undefined = undefined;

  constructor(graph: Graph, instance: Instance) {
    this.graph = graph;
    this.target = instance;
  }

  get name(): string {
    return this.target.name;
  }

  get path(): string {
    return this.target.path;
  }

  /** The name of its definition. */
  get definition(): string {
    return this.target.definition.name;
  }

  get version(): string {
    return this.target.definition.version;
  }

  get state(): LifecycleState {
    return this.target.state;
  }

  /** Number of events that wait for the component: those of this turn, and those kept until it starts. */
  get queued(): number {
    return this.graph.waitingFor(this.target) + this.target.parked;
  }

  /** Number of events that were dropped because too many arrived while the component was passive. */
  get dropped(): number {
    return this.target.parkedDropped;
  }

  /** Average number of events handled per second since `observe` was called; undefined if rates are not observed. */
  get eventsPerSecond(): number | undefined {
    return this.graph.rateOf(this.target);
  }

  /** The owners: several if the component is shared. */
  get owners(): readonly ComponentNode[] {
    return this.target.owners.map((owner) => this.graph.nodeOf(owner));
  }

  get children(): readonly ComponentNode[] {
    return [...this.target.children].map((child) => this.graph.nodeOf(child));
  }

  get ports(): readonly PortNode[] {
    return this.target.runtimePorts.map((runtimePort) => this.graph.portOf(runtimePort, false));
  }

  /** The component's ports, seen from inside. */
  get innerPorts(): readonly PortNode[] {
    const own = this.target.runtimePorts.filter(({ plan }) => plan.kind !== 'attached');
    return own.map((runtimePort) => this.graph.portOf(runtimePort, true));
  }

  get attributes(): readonly AttributeNode[] {
    return (this.#attributes ??= Object.keys(this.target.definition.attributes).map(
      (name) => new AttributeNode(this, name),
    ));
  }

  get handle(): AnyHandle {
    return new RuntimeHandle(this.target);
  }
}

/** A port of a component, seen by its owner or from inside. */
export class PortNode {
  readonly kind = 'port';
  readonly target: RuntimePort;
  readonly isInner: boolean;
  readonly graph: Graph;

  constructor(graph: Graph, runtimePort: RuntimePort, isInner: boolean) {
    this.graph = graph;
    this.target = runtimePort;
    this.isInner = isInner;
  }

  get name(): string {
    return this.target.plan.name;
  }

  get path(): string {
    const { component, plan } = this.target;
    return this.isInner ? `${component.path}.inner.${plan.kind}.${plan.name}` : this.target.path;
  }

  /** The name of its port type. */
  get type(): string {
    return this.target.plan.type.name;
  }

  /** `attached`: a port through which a component communicates directly with a child. */
  get direction(): 'provides' | 'requires' | 'attached' {
    return this.target.plan.kind;
  }

  get isConnected(): boolean {
    return this.channels.length > 0;
  }

  get component(): ComponentNode {
    return this.graph.nodeOf(this.target.component);
  }

  get channels(): readonly ChannelNode[] {
    return [...eachChannel(this.target.endsAt(this.isInner))].map((channel) => this.graph.channelOf(channel));
  }

  /** The ports at the other ends of its channels. */
  get bound(): readonly PortNode[] {
    return this.channels.flatMap((channel) => channel.ports.filter((end) => end !== this));
  }
}

/** A channel between two ports. */
export class ChannelNode {
  readonly kind = 'channel';
  readonly target: RuntimeChannel;
  readonly graph: Graph;

  constructor(graph: Graph, channel: RuntimeChannel) {
    this.graph = graph;
    this.target = channel;
  }

  get name(): string {
    return this.path;
  }

  get path(): string {
    return this.target.path;
  }

  get state(): 'open' | 'held' | 'unplugged' | 'gone' {
    return this.target.state;
  }

  /** The channel itself, to hold it or to plug it elsewhere. */
  get channel(): Channel {
    return this.target;
  }

  /** Number of events that the channel keeps. */
  get waiting(): number {
    return this.target.waiting;
  }

  get provided(): PortNode | undefined {
    return this.#end(this.target.provided);
  }

  get required(): PortNode | undefined {
    return this.#end(this.target.required);
  }

  /** The connected ports. An unplugged end is missing. */
  get ports(): readonly PortNode[] {
    return [this.provided, this.required].filter((end) => end !== undefined);
  }

  #end(portSide: PortSide | undefined): PortNode | undefined {
    return portSide === undefined ? undefined : this.graph.portOf(portSide.runtimePort, portSide.isInner);
  }
}

/** An attribute of a component. */
export class AttributeNode {
  readonly kind = 'attribute';
  readonly name: string;
  readonly component: ComponentNode;

  constructor(component: ComponentNode, name: string) {
    this.component = component;
    this.name = name;
  }

  get graph(): Graph {
    return this.component.graph;
  }

  get target(): Instance {
    return this.component.target;
  }

  get path(): string {
    return this.#attribute.path;
  }

  get value(): unknown {
    return this.#attribute.get();
  }

  /** A description of the allowed values. */
  get type(): string {
    return this.target.definition.attributes[this.name]!.type.name;
  }

  /** Checks a value without setting it. Fails with the reason if it is refused. */
  offer(value: unknown): Result<unknown, string> {
    return offerValue(this.target, this.name, value);
  }

  /** Sets a value of unknown type. Fails with the reason if it is refused. */
  set(value: unknown): Result<unknown, string> {
    return this.#attribute.set(value);
  }

  get #attribute(): RuntimeAttribute {
    return new RuntimeAttribute(this.target, this.name);
  }
}
