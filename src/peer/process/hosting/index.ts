/** Deployments and other changes of applications. */

export { AppAdmin, onlyForAdmins, type SecretChanges } from './appAdmin.ts';
export { type DeployOptions, HostedApps } from './hostedApps.ts';
export { tryServer } from './serverTrial.ts';
export type { Tunnel } from './serviceTunnels.ts';
