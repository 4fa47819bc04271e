import type { AnyDefinition, AnyHandle } from '../definition.ts';
import type { Recipient } from '../ref.ts';
import { RuntimeHandle } from '../runtime/create.ts';
import type { Instance } from '../runtime/instance.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { ContinuousQuery } from './continuousQuery.ts';
import { allWithin, Graph } from './graph.ts';
import type { GraphNode } from './graphNode.ts';
import { lineOf, localPathOf } from './localPath.ts';
import type { Observer } from './observers.ts';
import type { Path } from './path.ts';
import type { Answer, Found, Question } from './question.ts';

/** A query on the graph of a system. It is evaluated each time that its results are read. */
export interface Query<T> extends Iterable<T> {
  /** Keeps only the results for which `holds` returns true. */
  where(holds: (one: T) => boolean): Query<T>;
  all(): readonly T[];
  first(): T | undefined;
  /**
   * Reports the current results, and then the added and removed ones, at the end of each turn that changed components,
   * channels, states or attributes. Returns a function that ends the watch.
   *
   * Cost: queries by definition, and paths that only descend and test states and attributes, evaluate just the changed
   * components. Other queries (other axes, `count`, queue lengths, `where`, shared components) evaluate the whole graph
   * each time. Changes of queue lengths and event rates alone cause no report.
   */
  watch(recipient: Recipient<Found<T>>): () => void;
}

/** The system that a query belongs to. */
export interface QueryHost {
  /** Updates the observer after changes. Returns a function that ends this. */
  observer(observer: Observer): () => void;
}

export class RuntimeQuery<T> implements Query<T> {
  readonly #host: QueryHost;
  readonly #question: Question<T>;

  constructor(host: QueryHost, question: Question<T>) {
    this.#host = host;
    this.#question = question;
  }

  /** The condition can depend on anything, so it is always evaluated on the whole graph. */
  where(holds: (one: T) => boolean): Query<T> {
    return new RuntimeQuery(this.#host, { all: () => this.#question.all().filter(({ shown }) => holds(shown)) });
  }

  all(): readonly T[] {
    return this.#question.all().map(({ shown }) => shown);
  }

  first(): T | undefined {
    return this.#question.all()[0]?.shown;
  }

  [Symbol.iterator](): Iterator<T> {
    return this.all()[Symbol.iterator]();
  }

  watch(recipient: Recipient<Found<T>>): () => void {
    return this.#host.observer(new ContinuousQuery(this.#question, recipient));
  }
}

/** The current instances of a definition, as handles. */
export function instancesOf(system: Runtime, definition: AnyDefinition): Question<AnyHandle> {
  const answer = (instance: Instance): Answer<AnyHandle> => {
    return { owner: instance, target: instance, part: '', shown: new RuntimeHandle(instance) };
  };
  const isOne = (instance: Instance): boolean => instance.definition === definition;
  return {
    all: () => allWithin(system.roots).filter(isOne).map(answer),
    local: {
      readsAncestors: false,
      canFollow: () => !sharesAny(system),
      begin: () => (instance) => (isOne(instance) && lineOf(instance) !== undefined ? [answer(instance)] : []),
    },
  };
}

export function nodesAt(system: Runtime, path: Path): Question<GraphNode> {
  const local = localPathOf(path);
  const all = () => new Graph(system).path(path).map(answerOf);
  if (local === undefined) return { all };

  const begin = () => {
    const graph = new Graph(system);
    return (instance: Instance): readonly Answer<GraphNode>[] => {
      const line = lineOf(instance);
      if (line === undefined) return [];
      return local.answersOf([graph.root, ...line.map((one) => graph.nodeOf(one))]).map(answerOf);
    };
  };

  return { all, local: { readsAncestors: local.readsAncestors, canFollow: () => !sharesAny(system), begin } };
}

function sharesAny({ roots }: Runtime): boolean {
  return allWithin(roots).some(({ owners }) => owners.length > 1);
}

function answerOf(node: GraphNode): Answer<GraphNode> {
  const owner = node.kind === 'port' || node.kind === 'attribute' ? node.component.target : node.target;
  return { owner, target: node.target, part: partOf(node), shown: node };
}

function partOf(node: GraphNode): string {
  if (node.kind === 'attribute') return node.name;
  return node.kind === 'port' && node.isInner ? 'inner' : '';
}
