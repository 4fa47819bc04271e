/** Deployments and other changes of applications. */

export { AppAdmin, earlierReleaseOf, onlyForAdmins, refuseOpen, type SecretChanges } from './appAdmin.ts';
export { existing } from './appLifecycle.ts';
export { openSessionOf } from './appSessions.ts';
export { type DeployOptions, type Draft, HostedApps } from './hostedApps.ts';
export { withNextRelease } from './releaseBasis.ts';
export { tryServer } from './serverTrial.ts';
export type { Tunnel } from './serviceTunnels.ts';
