/** The recovery of a whole system from its repository. */

export type { RecoveryHost } from './recoveryHost.ts';
export type { OpenSource, RecoveryPlan, RecoverySource } from './recoverySource.ts';
export { repositorySources } from './repositorySource.ts';
export { type RecoveryCommand, type RecoveryInput, recoveryInputOf, totalRecovery } from './totalRecovery.ts';
