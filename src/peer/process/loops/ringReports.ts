import type { AppLoopReport, CallableTypeReport } from '../../../management/httpApi/index.ts';
import { allRanges, Balance, instanceOf, printable, type RingView } from '../../../sdk/appSdk/core/index.ts';

/** Describes a type that has a ring in the view. */
export function typeReportOf(view: RingView, type: string): CallableTypeReport {
  const instances = view.serversOf(type).map(({ id, isLeaving, offer }) => ({
    instance: printable(instanceOf(id)),
    version: printable(offer.versions[0] ?? ''),
    isLeaving,
    ranges: allRanges.filter((range) => view.ownerOf(type, range) === id).length,
    load: offer.loads.reduce((sum, { load }) => sum + load, 0),
    awake: offer.awake,
    problem: printable(offer.problem ?? ''),
  }));

  return { type, isHeld: view.rings.get(type)!.isHeld, instances };
}

/** Describes the placement of a type as a loop. All instances that serve the type run it. */
export function placementReportOf(app: string, view: RingView, type: string): AppLoopReport {
  const { isHeld, decisions } = view.rings.get(type)!;
  const [first = '', ...others] = view.serversOf(type).map(({ id }) => printable(instanceOf(id)));
  const problem = problemOf(view, type);

  return {
    name: `${app}/${type}`,
    type: 'placement',
    token: decisions,
    decisions,
    restraint: isHeld ? 'held' : problem === '' ? '' : 'failing',
    holder: others.length === 0 ? first : `${first} and ${others.length} more`,
    output: balanceOf(view, type),
    leftMs: 0,
    problem,
  };
}

/** Returns a failure that a live instance reports for a type; empty if there is none. */
export function problemOf(view: RingView, type: string): string {
  return printable(view.serversOf(type).find(({ offer }) => offer.problem)?.offer.problem ?? '');
}

function balanceOf(view: RingView, type: string): string {
  const servers = view.serversOf(type);
  if (servers.length < 2) return servers.length === 0 ? 'no instance' : '1 instance';

  const reported = new Map(servers.flatMap(({ offer }) => offer.loads.map(({ range, load }) => [range, load])));
  const loads = allRanges.map((range) => reported.get(range) ?? 0);
  const owners = allRanges.map((range) => view.ownerOf(type, range));
  const ids = servers.map(({ id }) => id);

  const balance = new Balance(ids, owners, loads);
  const busiest = ids.reduce((highest, id) => Math.max(highest, balance.ratioOf(id)), 0);
  return `${ids.length} instances, busiest ${busiest.toFixed(2)} of the mean`;
}
