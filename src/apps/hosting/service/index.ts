/** The model of a service: its stored form, and its meaning as a union of kinds. */

export { type AuthUser, authSecretsOf, bcryptCostMax, passwordFormOf } from './basicAuth.ts';
export {
  type Container,
  type ContainerCheck,
  type DeployedPath,
  defaultCapabilities,
  type ImageSource,
  isApartFrom,
  type Mount,
  type PinnedImage,
  type PostgresBuild,
  type PublicPort,
  type StartCondition,
  type Template,
  volumeNamePattern,
} from './container.ts';
export {
  imageNameOf,
  isDatabaseImage,
  isMysqlImage,
  isPostgresImage,
  isProxyImage,
  isToolImage,
  keepsPasswordsInFiles,
} from './knownImages.ts';
export { httpPortAmong, isDatabasePort, isDebuggerPort, isUsualHttpPort } from './knownPorts.ts';
export { type LocalPort, localPortsOf } from './localPorts.ts';
export { mayServePages, withoutBypass } from './passwordBypass.ts';
export { opensOnDemand, rangesOf, textOfRange } from './portRanges.ts';
export { isInitMount, settingsInCommand } from './postgresCommand.ts';
export {
  allowedExtensions,
  type DatabaseOwner,
  type InstalledExtensions,
  missingExtensions,
  type PostgresOptions,
  privilegedExtensions,
} from './postgresOptions.ts';
export type { Replacement, StoreLogin } from './replacement.ts';
export { hasRequestLimits, type RateLimit, type RequestLimits } from './requestLimits.ts';
export {
  type Credential,
  credentialIn,
  isMeantForServer,
  isServerScript,
  mayHaveCredential,
  recoveryFormat,
} from './serverFiles.ts';
export type { InstanceSpec, ServiceKind, ServiceSpec } from './serviceSpec.ts';
export { kindOf, specOf, storeKindOf } from './specOf.ts';
export {
  type Count,
  type ExtraAddress,
  keeperOf,
  keptPathsOf,
  nameOfPort,
  publicPortsOf,
  type StoredService,
} from './storedService.ts';
export {
  dataKindOf,
  hasInstances,
  isImageDatabase,
  isolationOf,
  isPublic,
  isWorker,
  privilegeOf,
  routeOf,
  runsCode,
  scalingOf,
  type WantedIsolation,
} from './traits.ts';
