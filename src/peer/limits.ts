import type { RestartRule } from '../foundation/component/index.ts';

/** How often a peer without data that cannot start yet checks which peers must be upgraded first. */
export const upgradeCheckMs = 5_000;
/** How long a peer that has left keeps running, so that its goodbye reaches the others. */
export const waitForLeavingMs = 200;
/** The pauses between restarts keep their number below `restartsMax` for ever. */
export const hostingRestarts: RestartRule = {
  restartsMax: 20,
  withinMs: 60_000,
  backoff: { firstMs: 1_000, factor: 2, waitMaxMs: 15_000 },
};
