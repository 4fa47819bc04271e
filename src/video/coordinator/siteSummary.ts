import type { SiteReport } from '../../management/httpApi/index.ts';
import { unnamedSitesMax } from './limits.ts';
import type { Member } from './member.ts';

/** Returns all named sites, then the largest others. `names`: by the site in a ticket. */
export function summariseSites(members: Iterable<Member>, names: ReadonlyMap<string, string>): readonly SiteReport[] {
  const bySite = new Map<string, Member[]>();
  for (const member of members) {
    const known = bySite.get(member.site) ?? [];
    known.push(member);
    bySite.set(member.site, known);
  }

  const named = [...names].map(([site, name]) => summaryOf(name, bySite.get(site) ?? []));
  const others = [...bySite]
    .filter(([site]) => !names.has(site))
    .map(([site, all]) => summaryOf(`#${site.slice(0, 6)}`, all));
  return [...named, ...others.sort((a, b) => b.viewers - a.viewers).slice(0, unnamedSitesMax)];
}

function summaryOf(name: string, members: readonly Member[]): SiteReport {
  const sum = (read: (report: Member['report']) => number): number =>
    members.reduce((total, { report }) => total + read(report), 0);
  return {
    name,
    viewers: sum(({ audience }) => audience.viewers),
    rings: sum(({ parents }) => Number(parents[0] !== undefined)),
    copies: sum(({ usage }) => usage?.milliCopies ?? 0) / 1_000,
    stalledSeconds: sum(({ usage }) => usage?.stalledMs ?? 0) / 1_000,
  };
}
