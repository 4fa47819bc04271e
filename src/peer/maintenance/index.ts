/** The rules of planned work on a running system: when it can spare a peer, and the steps of an upgrade. */

export { crashedSuccessorIn, remainingOn } from './drainProgress.ts';
export { type Obstacle, obstaclesTo } from './obstacles.ts';
export { type PeerProblem, problemsOf, troubledServices } from './peerProblems.ts';
export { Steadiness } from './steadiness.ts';
export type { SystemSnapshot } from './systemSnapshot.ts';
export { entryOf, upgradedPeers, withFailure, withObstacle, withoutPeers, withState } from './upgradeRecord.ts';
export { nextStep, type OwnState, type UpgradeStep } from './upgradeRules.ts';
