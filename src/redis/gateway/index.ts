/**
 * Gateway for Redis clients: serves the Redis protocol on any peer, as a component between the listener and the store.
 */

export { type AuditEvent, hostOf } from './access/auditEvent.ts';
export type { IdSigner } from './access/operationId.ts';
export { missingPermission, type Permission } from './access/permission.ts';
export type { Rights } from './access/rights.ts';
export type { StoreUsers } from './access/storeSpace.ts';
export { type Role, roleOfRules, roles, rulesOfRole } from './access/user.ts';
export { UserDirectory } from './access/userDirectory.ts';
export type { AdmissionPolicy } from './connection/admission.ts';
export { Figures } from './figures.ts';
export { areLibraries } from './functions/libraries.ts';
export { Gateway, type GatewayInit } from './gateway.ts';
export { Channels } from './pubsub/localChannels.ts';
export { pubsubProtocol } from './pubsub/messages.ts';
export { ProgramRunner } from './scripts/programRunner.ts';
export { errorsOfRequests, programOfRequests } from './scripts/requestProgram.ts';
