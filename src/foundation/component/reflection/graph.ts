import { failure, type Result, success } from '../../base/index.ts';
import { searchedNodesMin, searchesMax } from '../limits.ts';
import type { Instance } from '../runtime/instance.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';
import type { RuntimePort } from '../runtime/runtimePort.ts';
import { ChannelNode, ComponentNode, type GraphNode, PortNode, SystemNode } from './graphNode.ts';
import { type Path, pathOf } from './path.ts';
import { follow } from './pathMatch.ts';

/**
 * The components of a system with their ports, channels and attributes, as a graph (Fractal's introspection; Bruneton,
 * Coupaye, Stefani 2004). Nodes read the current state when they are accessed. Queue lengths are counted once, at their
 * first use, so read a graph at once and request a new one later.
 */
export class Graph {
  readonly #system: Runtime;
  readonly #components = new Map<Instance, ComponentNode>();
  readonly #ports: readonly [Map<RuntimePort, PortNode>, Map<RuntimePort, PortNode>] = [new Map(), new Map()];
  readonly #channels = new Map<RuntimeChannel, ChannelNode>();
  #waiting: ReadonlyMap<Instance, number> | undefined = undefined;
  #visitsLeft = Number.POSITIVE_INFINITY;
  /** The parent of all components without an owner. */
  readonly root: SystemNode;

  /** @internal */
  constructor(system: Runtime) {
    this.#system = system;
    this.root = new SystemNode(this, system);
  }

  /** Components without an owner. */
  get roots(): readonly ComponentNode[] {
    return [...this.#system.roots].map((instance) => this.nodeOf(instance));
  }

  /** Each component once, owners before their children. */
  get components(): readonly ComponentNode[] {
    return allWithin(this.#system.roots).map((instance) => this.nodeOf(instance));
  }

  /**
   * The nodes that a path finds, starting from the system or from the given node. Throws if the text is not a valid
   * path. For text from users call `parsePath` first.
   */
  path(path: string | Path, from: GraphNode = this.root): readonly GraphNode[] {
    return follow(typeof path === 'string' ? pathOf(path) : path, from);
  }

  /**
   * Like `path`, for a path from outside the program. Fails if it would visit so many nodes that the system is blocked.
   */
  search(path: Path): Result<readonly GraphNode[], string> {
    const nodesMax = searchedNodesMin + searchesMax * allWithin(this.#system.roots).length;
    this.#visitsLeft = nodesMax;
    try {
      return success(follow(path, this.root));
    } catch (error) {
      if (!(error instanceof TooManyVisits)) throw error;
      return failure(
        `the path visits more than ${nodesMax} nodes: make it more specific, with fewer nested conditions`,
      );
    } finally {
      this.#visitsLeft = Number.POSITIVE_INFINITY;
    }
  }

  /** @internal Counts visited nodes. */
  visited(count: number): void {
    this.#visitsLeft -= count;
    if (this.#visitsLeft < 0) throw new TooManyVisits();
  }

  /** @internal */
  nodeOf(instance: Instance): ComponentNode {
    return found(this.#components, instance, () => new ComponentNode(this, instance));
  }

  /** @internal */
  portOf(runtimePort: RuntimePort, isInner: boolean): PortNode {
    return found(this.#ports[isInner ? 1 : 0], runtimePort, () => new PortNode(this, runtimePort, isInner));
  }

  /** @internal */
  channelOf(channel: RuntimeChannel): ChannelNode {
    return found(this.#channels, channel, () => new ChannelNode(this, channel));
  }

  /** @internal */
  waitingFor(instance: Instance): number {
    this.#waiting ??= this.#system.countWaiting();
    return this.#waiting.get(instance) ?? 0;
  }

  /** @internal */
  rateOf(instance: Instance): number | undefined {
    return this.#system.rateOf(instance);
  }
}

class TooManyVisits extends Error {}

/** The given components and all that they own, each once, owners before their children. */
export function allWithin(instances: Iterable<Instance>): readonly Instance[] {
  const all = new Set<Instance>();
  const visit = (some: Iterable<Instance>): void => {
    for (const instance of some) {
      if (all.has(instance)) continue;
      all.add(instance);
      visit(instance.children);
    }
  };
  visit(instances);
  return [...all];
}

function found<K, V>(known: Map<K, V>, key: K, make: () => V): V {
  let value = known.get(key);
  if (value === undefined) {
    value = make();
    known.set(key, value);
  }
  return value;
}
