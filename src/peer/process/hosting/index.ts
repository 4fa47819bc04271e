/** Deployments and other changes of applications. */

export {
  AppAdmin,
  type Deployment,
  earlierReleaseOf,
  onlyForAdmins,
  refuseOpen,
  type SecretChanges,
} from './appAdmin.ts';
export { existing } from './appLifecycle.ts';
export { removalNotesOf } from './appRemoval.ts';
export { openSessionOf } from './appSessions.ts';
export { type DeployOptions, type Draft, HostedApps } from './hostedApps.ts';
export { type DeployRights, refusalOfPlan } from './planRefusal.ts';
export { withNextRelease } from './releaseBasis.ts';
export { parseSecrets } from './secretsInput.ts';
export { tryServer } from './serverTrial.ts';
export type { Tunnel } from './serviceTunnels.ts';
