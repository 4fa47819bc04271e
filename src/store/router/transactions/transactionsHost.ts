import type { PeerVersions } from '../../../foundation/membership/index.ts';
import type { World } from '../../../foundation/world/index.ts';
import { reachFailpoint } from '../../cell/index.ts';
import { timeOfVersion } from '../../state/index.ts';
import type { Routes } from '../routing/routes.ts';
import type { TransactionsHost } from './fanOut.ts';

/**
 * Builds the host of transactions from the parts of a router. `after` runs a function in a later turn of the router.
 */
export function transactionsHostOf(
  { clock, entropy, log }: World,
  routes: Routes,
  versions: Pick<PeerVersions, 'level'>,
  { address, after, atTurnEnd, ask }: Pick<TransactionsHost, 'address' | 'after' | 'atTurnEnd' | 'ask'>,
): TransactionsHost {
  let incarnation = '';
  let count = 0;
  let aheadMs = 0;
  return {
    address,
    get nowMs() {
      return clock.monotonicMs();
    },
    get level() {
      return versions.level;
    },
    get logMs() {
      return clock.wallMs() + aheadMs;
    },
    hear: (version) => {
      aheadMs = timeOfVersion(version) - clock.wallMs();
    },
    fraction: () => entropy.fraction(),
    newId: () => {
      if (incarnation === '') incarnation = entropy.hex(16);
      return `${incarnation}-${++count}`;
    },
    after,
    atTurnEnd,
    reach: (failpoint) => reachFailpoint(log, failpoint),
    spans: (range) => routes.spans(range),
    cellOf: (range) => routes.cellOf(range),
    ask,
  };
}
