import { must, oneOf, record, type Schema, text, varint } from '../../base/index.ts';
import { type AnyDefinition, component, type Definition, type Handle } from '../definition.ts';
import { event } from '../event.ts';
import { type InsideProvided, type Ports, port } from '../port.ts';
import type { Graph } from '../reflection/graph.ts';
import type { ComponentNode } from '../reflection/graphNode.ts';
import { EmitApi } from '../runtime/portView.ts';
import type { System } from '../system.ts';

/** A request of a rollout to one system. It is plain data, so any network can carry it. */
export interface SiteRequest {
  readonly kind: 'change' | 'look' | 'undo';
  /** The name of the target system. */
  readonly site: string;
  /** The number of the rollout, greater than that of any earlier one. */
  readonly number: number;
  readonly definition: string;
  readonly from: string;
  readonly to: string;
}

/** The answer of a system to a rollout. */
export interface SiteAnswer {
  readonly kind: SiteRequest['kind'];
  readonly site: string;
  readonly number: number;
  /** Why the request failed, or what the check found; empty if all is well. */
  readonly reason: string;
}

const kind = oneOf(['change', 'look', 'undo']);
const siteRequest: Schema<SiteRequest> = record({
  kind,
  site: text,
  number: varint,
  definition: text,
  from: text,
  to: text,
});
const siteAnswer: Schema<SiteAnswer> = record({ kind, site: text, number: varint, reason: text });

/** Connects a rollout to the systems that it changes. */
export const RolloutTargets = port('sites', {
  requests: { ask: event(siteRequest) },
  indications: { answered: event(siteAnswer) },
});

/** A system that takes part in rollouts: its name, the versions that it can run, and its health check. */
export interface RolloutTargetInit {
  readonly name: string;
  /** The system to change. Default: the system that this component runs in. */
  readonly system?: System;
  /** The versions that this system can run. They take the init of the component that they replace. */
  readonly catalogue: readonly Pick<AnyDefinition, 'name' | 'version'>[];
  /**
   * Checks the graph, both of a planned change and some time after a change. Returns a sentence if something is wrong.
   */
  readonly check: (graph: Graph) => string | undefined;
}

/** The result of the last rollout here. */
interface Last {
  readonly number: number;
  readonly changed: readonly string[];
  isUndone: boolean;
  reason: string;
}

/**
 * Changes the components of its system from one version to another for a rollout, atomically, and back again. Requests
 * are idempotent, because they can be lost, duplicated and reordered.
 */
export const RolloutTarget = component('site', {
  provides: { sites: RolloutTargets },
  setup: ({ provides: { sites }, path }, init: RolloutTargetInit) => {
    const system = init.system ?? systemOf(sites);
    let last: Last = { number: 0, changed: [], isUndone: true, reason: '' };
    const swap = (request: SiteRequest, paths: readonly string[] | undefined, done: (last: Last) => void): void => {
      const [from, to] = request.kind === 'undo' ? [request.to, request.from] : [request.from, request.to];
      const old = componentsOf(system, request.definition, from, paths);
      system.reconfigure(
        (tx) => {
          const next = definitionOf(init, request.definition, to);
          for (const { handle, target } of old) tx.replace(handle as AnyReplaced, next, { init: target.init });
        },
        {
          by: `rollout ${request.number} at ${path}`,
          ...(request.kind === 'undo' ? {} : { check: init.check }),
          done: (outcome) =>
            done({
              number: request.number,
              changed: outcome.ok ? old.map((one) => one.path) : [],
              isUndone: request.kind === 'undo' && outcome.ok,
              reason: outcome.ok ? '' : outcome.error,
            }),
        },
      );
    };

    const answer = ({ kind, number }: SiteRequest, reason: string): void =>
      sites.emit.answered({ kind, number, site: init.name, reason });
    const settle = (request: SiteRequest, next: Last): void => {
      last = next;
      answer(request, next.reason);
    };

    sites.on.ask((request) => {
      const { kind, number } = request;
      if (request.site !== init.name || number < last.number) return;
      if (kind === 'look') answer(request, init.check(system.graph()) ?? '');
      else if (kind === 'change' && number > last.number) swap(request, undefined, (next) => settle(request, next));
      else if (kind === 'change') answer(request, last.isUndone ? 'it was undone' : last.reason);
      else if (number > last.number || last.isUndone)
        settle(request, { number, changed: [], isUndone: true, reason: '' });
      else
        swap(request, last.changed, (next) => settle(request, next.isUndone ? next : { ...last, reason: next.reason }));
    });
  },
});

/** The system in which the component with this port runs: the only implementation of `Runtime`. */
function systemOf({ emit }: InsideProvided<typeof RolloutTargets>): System {
  return EmitApi.gateOf(emit as unknown as EmitApi).component.system as System;
}

type AnyReplaced = Handle<Ports, Ports, unknown>;

function definitionOf(
  { catalogue }: RolloutTargetInit,
  name: string,
  version: string,
): Definition<Ports, Ports, unknown> {
  const found = catalogue.find((one) => one.name === name && one.version === version);
  return must(found, () => `version ${version} of ${name} is not in the catalogue`) as Definition<
    Ports,
    Ports,
    unknown
  >;
}

function componentsOf(
  system: System,
  name: string,
  version: string,
  paths: readonly string[] | undefined,
): readonly ComponentNode[] {
  return system
    .graph()
    .components.filter((one) => one.definition === name && one.version === version)
    .filter(({ path }) => paths === undefined || paths.includes(path));
}
