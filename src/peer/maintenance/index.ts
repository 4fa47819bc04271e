/** The rules of planned work on a running system: when it can spare a peer, and the steps of upgrades and patches. */

export { type Backlog, backlogAfter, deadlineOf } from './backlog.ts';
export { crashedSuccessorIn, remainingOn } from './drainProgress.ts';
export { searchMs, sparingMachinesMin } from './limits.ts';
export { type Obstacle, obstaclesTo } from './obstacles.ts';
export { type PeerProblem, problemsOf, troubledServices } from './peerProblems.ts';
export { asLine } from './reasonLine.ts';
export { Steadiness } from './steadiness.ts';
export type { SystemSnapshot } from './systemSnapshot.ts';
export {
  requestFor,
  withFailedRequest,
  withFailedTurn,
  withNewTurn,
  withoutTurn,
  withoutWaiting,
  withRequest,
  withTurn,
  withWaitingObstacle,
} from './turnRecord.ts';
export {
  absenceIn,
  afterTest,
  downtimeAdvice,
  isGoneForGood,
  type JobState,
  leftoverOf,
  nextTurnStep,
  type OwnMachine,
  type Preparation,
  shortageIn,
  stallOf,
  type TurnStep,
  textOfTurn,
} from './turnRules.ts';
export { entryOf, upgradedPeers, withFailure, withObstacle, withoutPeers, withState } from './upgradeRecord.ts';
export { nextStep, type OwnState, type UpgradeStep } from './upgradeRules.ts';
