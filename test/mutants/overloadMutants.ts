import type { StoryMutant } from './storyMutants.ts';

export const overloadMutants: readonly StoryMutant[] = [
  {
    name: 'refusals on a suspicion',
    about: 'An office is refused when a dependency slows down (LOAD-1).',
    file: 'apps/hosting/overload/fairShares.ts',
    find: 'if (!search?.isSaturated) return',
    replace: 'if (search === undefined) return',
    story: 'apps/hosting/overload/fairShares.test.ts',
  },
  {
    name: 'a share that limits nothing',
    about: 'A flood fills the queue of an instance (LOAD-2).',
    file: 'apps/hosting/overload/fairShares.ts',
    find: 'flow.search?.share ?? ',
    replace: '(flow.search && 1_000) ?? ',
    story: 'apps/hosting/overload/fairShares.test.ts',
  },
  {
    name: 'rates remember all clients',
    about: 'Many addresses fill the memory of the ingress (LOAD-3).',
    file: 'apps/hosting/overload/pathRates.ts',
    find: 'buckets.size >= rateClientsMax',
    replace: 'buckets.size < 0',
    story: 'apps/hosting/overload/pathRates.test.ts',
  },
  {
    name: 'a ban without a probe',
    about: 'Slow uploads are ended although the instance has free workers (LOAD-4).',
    file: 'apps/runner/ingress/overload/instanceGate.ts',
    find: 'suspect.probeMs === 0',
    replace: 'suspect.probeMs >= 0',
    story: 'apps/runner/ingress/overload/overloadGuard.test.ts',
  },
  {
    name: 'refusals hide the demand',
    about: 'Autoscaling sees only the requests that were let through (LOAD-5).',
    file: 'apps/hosting/scaling/trafficHistory.ts',
    find: 'this.since(app, service, noRelease, sinceMs)',
    replace: 'noFigures',
    story: 'apps/hosting/scaling/trafficHistory.test.ts',
  },
  {
    name: 'dot segments evade a rate',
    about: 'A login is tried without a limit under another spelling (LOAD-6).',
    file: 'apps/hosting/overload/pathMatch.ts',
    find: "path.includes('..')",
    replace: 'false',
    story: 'apps/hosting/overload/pathRates.test.ts',
  },
];
