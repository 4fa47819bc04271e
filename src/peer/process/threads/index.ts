/** Further peers in threads of one process. */

export { PeerThreads } from './peerThreads.ts';
export type { ThreadCommand, ThreadEvent, ThreadInit } from './threadMessages.ts';
export { planThreads } from './threadPlan.ts';
