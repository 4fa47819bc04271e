/**
 * Applications: placement of instances, rollouts with a canary phase, autoscaling and scheduled jobs; and the
 * placement of video streams. The same code decides for real and for simulated peers.
 */

export {
  type Allowance,
  type App,
  type AppPlan,
  baseOf,
  countOf,
  entryOf,
  hasSameImage,
  isAsleep,
  isRollingOut,
  isUnprepared,
  type Job,
  memoryOf,
  newApp,
  predecessorOf,
  type Release,
  type Rollout,
  type RolloutPhase,
  releaseOf,
  requestedOf,
  secretNamesOf,
  wantedOf,
} from './app.ts';
export { CalmWatch } from './calmWatch.ts';
export { capacityFor } from './capacity.ts';
export { StoreAccess } from './contact/storeAccess.ts';
export { mountsAppSecrets, secretNameOfId } from './containers/buildSecrets.ts';
export {
  convertedRecord,
  convertedSince,
  type DatabaseConversion,
  withConvertedDatabase,
} from './containers/databaseConversion.ts';
export {
  generatedNamesIn,
  generatedSecretsOf,
  shapeOfVariable,
  type ValueShape,
} from './containers/generatedValues.ts';
export { dataPlaceOf, withImageDatabase } from './containers/imageDatabase.ts';
export { postgresLoginScript, settingScript } from './containers/imageLogin.ts';
export { holdersOfImage, inImageOrder, savedImagesOf, shortDigest, type WantedImage } from './containers/imageOrder.ts';
export { type LayerOrder, leavingLayersOf } from './containers/layerOrder.ts';
export {
  type LocalVariable,
  type LocalVariables,
  localVariablesName,
  type Span,
  withVariables,
} from './containers/localVariables.ts';
export { withReplacements } from './containers/replacement.ts';
export { chooseStore, renamedStoreProblem, type StoreSituation } from './containers/replacementChoice.ts';
export {
  type ContainerSupport,
  gatedSettingIn,
  needsContainerLevel,
  needsNetworkLevel,
  obstacleTo,
} from './containers/requirements.ts';
export { isStepIn } from './containers/startOrder.ts';
export { withUnchanged } from './containers/unchangedServices.ts';
export {
  anonymousVolumeOf,
  coveredFilesProblem,
  imageVolumeProblem,
  lostFolderProblem,
  renamedVolumeProblem,
  volumesOf,
  withImageVolumes,
  withVolumeFolders,
} from './containers/volumeFolders.ts';
export { commonBuildOf } from './data/commonBuild.ts';
export { withFailedConversion } from './data/conversionRules.ts';
export { canHoldVolumes, canRun, hasRoomFor as hasRoomForCopy } from './data/copyPlacement.ts';
export {
  type DatabaseOrder,
  type DataOrder,
  type DataSpec,
  dataNameOf,
  dataSpecsOf,
  type FolderOrder,
  isResting,
  partsOfDataName,
  type RepositoryOrder,
  releasesWithData,
  unusedReleasesWithData,
  type VolumeOrder,
} from './data/dataOrder.ts';
export { DataPeer, dataSources, textWithoutFigures } from './data/dataPeer.ts';
export {
  type AnySet,
  absentVolume,
  awaitsStandby,
  backupStateOn,
  blockAllCommits,
  type CopyState,
  copyOn,
  type Database,
  type DatabaseState,
  type DataPeerReport,
  type DataRecord,
  type DataSet,
  type Folder,
  type FolderRestore,
  type FolderState,
  hasNamedStandby,
  hasOpened,
  holdsSessions,
  idOfRecord,
  idOfSet,
  isClosing,
  isDataSet,
  isOnlyCopy,
  isReadyWith,
  isYielding,
  type KeptFiles,
  type MachineData,
  namesOf,
  noPeer,
  type Replicated,
  type Restore,
  type RestoreOrigin,
  type RestoreOutcome,
  type RestoreSource,
  servedKindOf,
  successorOf,
  type Volume,
  type VolumeState,
  type VolumeUsage,
  withoutStandby,
  withPrimary,
} from './data/dataRecords.ts';
export { chooseFolderBackup, type FolderBackupQuery, isRestoring } from './data/folderRestore.ts';
export { newestCopyOf, withFailover } from './data/folderRules.ts';
export { withKeepHistory } from './data/keepList.ts';
export {
  copiesWanted,
  dataPeersKnownMs,
  dataReportMs,
  deletedKeptMs,
  drainSessionsMs,
  icuMajorMin,
  postgresMajorMin,
  restoreAliveMs,
  restoreReserveBytes,
  roomBytesMin,
  surveyMs,
  volumesMax,
  yieldSessionsMs,
} from './data/limits.ts';
export {
  cronObstacle,
  type KeptVersion,
  keptVersionsOf,
  type MajorChange,
  majorChangesIn,
  majorProblemOf,
  releasesWithOtherServers,
} from './data/majorChange.ts';
export { baseDelayMsOf, bestForBackups, ownBackupsOf, restoresCopy, sourceOfRestore } from './data/restoreRules.ts';
export { withFailedRestore } from './data/restoreWatch.ts';
export type { DataMember } from './data/situation.ts';
export { emptyVolume, wantsVolume } from './data/volumeRules.ts';
export {
  type AddressPlan,
  AddressRules,
  canLeave,
  changeOf,
  type DnsPeer,
  type PeerAddress,
} from './dns/addressRules.ts';
export { type AddressType, configuredAddresses, typeOf } from './dns/peerAddresses.ts';
export { isOfflineIn, offlineProblem, routeAccessOf } from './domains/access.ts';
export { type Address, addressesIn, isBelow, rootPath, textOfAddress } from './domains/address.ts';
export { type DomainUrl, domainUrlsOf, mainUrlsOf, urlsOf } from './domains/appUrls.ts';
export { addressProblem, isOnlyReceiverOf, withRestoredClaims, withTransfer } from './domains/claims.ts';
export { droppedAddresses, droppedByDeployment, exposureWarnings } from './domains/exposure.ts';
export { conflictsIn, namedBy, type Owner, ownerAt, ownersOf, recipientsOf, servedBy } from './domains/owners.ts';
export type { Endpoint, EndpointInstance } from './endpoints.ts';
export { Hosting, type HostingInit } from './hosting.ts';
export {
  type AppPlacements,
  type FailedCheck,
  type Host,
  type HostReport,
  type InstanceMemory,
  type InstanceReport,
  type InstanceState,
  type Isolation,
  type LayerReport,
  noPlacements,
  noRelease,
  type Placement,
  type ReportedAddresses,
  type RequestCounts,
  type Run,
  type Traffic,
} from './instance.ts';
export { hasEnded, isPreparation, type JobStatus, jobStatusesOf, wasCancelled } from './jobs/jobStatus.ts';
export { keeperFor } from './jobs/keeper.ts';
export { modelOf } from './jobs/runModel.ts';
export { manualRunOf, withCancelledRuns } from './jobs/runRequests.ts';
export { isNeverDue, parseSchedule } from './jobs/schedule.ts';
export {
  appsMax,
  archivePartBytes,
  calmPassMs,
  domainsMax,
  healthyMsDefault,
  inheritedNamesMax,
  instancesMax,
  keeperStartMsDefault,
  memoryBytesDefault,
  onceStopMs,
  partBytes,
  partsMax,
  releaseBytesMax,
  releasesKept,
  releaseWatchMs,
  removalSweeps,
  sameDistanceMs,
  startMsDefault,
  startMsMost,
  stopMsDefault,
  stopMsMost,
} from './limits.ts';
export { MemoryLedger } from './memory/ledger.ts';
export { priorityMax } from './memory/limits.ts';
export { claimedBytes, needOf } from './memory/need.ts';
export { starvedServicesOf } from './memory/priority.ts';
export { shortagesIn } from './memory/survival.ts';
export type { PlacedApp } from './order.ts';
export {
  type Assignment,
  databaseRunOf,
  type Route,
  type Runner,
  type RunnerOrder,
  type RunnerReport,
  runOf,
  serversOf,
} from './order.ts';
export { ConnectionShares } from './overload/connectionShares.ts';
export { FairShares } from './overload/fairShares.ts';
export { stuckRequestsMin } from './overload/limits.ts';
export { segmentsOf } from './overload/pathMatch.ts';
export { PathRates } from './overload/pathRates.ts';
export { RefusalPacer } from './overload/refusalPacer.ts';
export { RemoteRefusals } from './overload/remoteRefusals.ts';
export type { Protection, RefusalCount, Throttling } from './overload/requestLimits.ts';
export { type SlowClient, SlowClients, type Transfer } from './overload/slowClients.ts';
export type { Ticket } from './overload/ticket.ts';
export { withPause } from './pauses.ts';
export { hostsIn, isAlive } from './peerReports.ts';
export {
  type Guard,
  type GuardStage,
  isClosed,
  isHeldBack,
  isSettling,
  isUncheckedUpdate,
  needsWorkflow,
  notBegun,
  releaseOfService,
  restoreStop,
  withGuard,
  withObstacle,
  withoutBeginning,
} from './points/guard.ts';
export { needsGuard, stoppedAtStart, withClients, withNewerImages, withStartAfterPoint } from './points/guardSteps.ts';
export {
  type Hold,
  type HoldState,
  type KeptPoint,
  type PointMark,
  pendingReversalOf,
  pointBytesOf,
  type Reversal,
} from './points/holds.ts';
export {
  holdMsMax,
  lostPointSweepsMax,
  pastRestoresMax,
  pointNoteLengthMax,
  pointRoomBytesMin,
  pointSweepsMax,
  pointsMax,
  writeRoomBytesMin,
} from './points/limits.ts';
export {
  type LocalBackupState,
  type LocalStoreRecord,
  localHolderOf,
  needsLocalStores,
  type PeerPresence,
  presenceIn,
  type StoreBase,
  storeBasesWith,
} from './points/localBackups.ts';
export { gonePartsOf, type LostPart, localLossOf, lostPartsOf, type PointPlaces } from './points/lostParts.ts';
export { dataOf, isAmong, presentReleaseOf, setOf } from './points/pointData.ts';
export { isOnlyCopyPoint, quotaProblemOf, withPoint } from './points/pointQuotas.ts';
export { isChanging, type PointSpace, surplusBaseOf, surplusOf } from './points/pointSpace.ts';
export { RestoreFence } from './points/restoreFence.ts';
export {
  type AppPoints,
  noAppPoints,
  type PastRestore,
  type PointData,
  type PointPart,
  pointNameOf,
  type RestorePoint,
  releasesOfPoints,
  type Uncovered,
  usablePointsOf,
  withPastRestore,
} from './points/restorePoint.ts';
export { Apps, type ServiceFigures } from './port.ts';
export { asTemplate, expand, type LookUp, referencesIn, releaseValuePrefix } from './references.ts';
export {
  afterSweep,
  asLastDeployed,
  broughtBack,
  keptReleasesOf,
  removalOf,
  removed,
  restOf,
  withRenewedRemoval,
} from './removal.ts';
export type { CheckRules } from './rollout/checkRules.ts';
export { withLaterFiles } from './rollout/fileTimes.ts';
export { instanceDropsOf } from './rollout/instanceDrops.ts';
export { servicesGuardedIn, withPresentPasswords } from './rollout/keptPasswords.ts';
export { checkLeftData, type Data, storesIn, usedStoresOf } from './rollout/leftData.ts';
export { type ReleaseContent, withRelease } from './rollout/newRelease.ts';
export { PathWatch, type Regression, watchedPathOf } from './rollout/pathWatch.ts';
export { isUnproven } from './rollout/probation.ts';
export { migrationIn, regressionOf } from './rollout/regression.ts';
export { withRestartOf } from './rollout/restarts.ts';
export { type RollbackTarget, rollbackTargetOf } from './rollout/rollbackTarget.ts';
export { preparationOf, withEndedRollout } from './rollout/rollout.ts';
export type { InstanceStanding } from './rollout/standing.ts';
export type { RouteLogin } from './routeLogins.ts';
export { bucketOf, endOf as bucketEndMs, latencyBuckets, quantile } from './scaling/latency.ts';
export { unplaceableWithout } from './scaling/spareRoom.ts';
export {
  allowedExtensions,
  type Container,
  type ContainerCheck,
  type Count,
  type DatabaseOwner,
  type DeployedPath,
  dataKindOf,
  defaultCapabilities,
  hasRequestLimits,
  type ImageSource,
  type InstalledExtensions,
  isApartFrom,
  isInitMount,
  keeperOf,
  keptPathsOf,
  type LocalPort,
  localPortsOf,
  type Mount,
  missingExtensions,
  nameOfPort,
  type PinnedImage,
  type PostgresBuild,
  type PostgresOptions,
  type PublicPort,
  privilegedExtensions,
  type RateLimit,
  type Replacement,
  type StartCondition,
  settingsInCommand,
  type Template,
  volumeNamePattern,
} from './service/index.ts';
export { previewSleepAfterMs, wakeMsMax } from './sleep/limits.ts';
export { type AppUse, type Sleeper, sleepWarningOf } from './sleep/sleepers.ts';
export { settledAttempt, type TurnState } from './sources/attemptOutcome.ts';
export {
  checkoutBytesMax,
  checkoutFilesMax,
  previewLifeMs,
  previewsMaxLimit,
  pullRequestsMax,
} from './sources/limits.ts';
export {
  type GitRemote,
  type PlanJob,
  type PlannerJob,
  type PlannerResult,
  plannerJobFile,
} from './sources/plannerJob.ts';
export {
  type Attempt,
  type Consent,
  type DeployKey,
  environmentOfPull,
  isPull,
  type PullTarget,
  restoredSource,
  type Source,
  type Target,
  targetsOf,
  withAttempt,
  withTargets,
} from './sources/source.ts';
export {
  type BranchState,
  dueTargetsOf,
  holdOf,
  holdsPlace,
  isRemoved,
  type OpenPull,
  settledSource,
  type TargetState,
  type TargetStates,
  withCheck,
  withNextTry,
} from './sources/sourceRules.ts';
export {
  operatorStop,
  type Stop,
  stoppingStoresOf,
  stopsOf,
  storeStopOf,
  withData,
  withoutStop,
  withoutStops,
  withStop,
} from './stops.ts';
export {
  defaultTag,
  isWithin,
  laterTags,
  stepBetween,
  type TaggedImage,
  taggedImageOf,
  versionOf,
} from './updates/imageTags.ts';
export { wasUpdatedSince, withKeptImages, withUpdatedTags } from './updates/keptImages.ts';
export {
  type AppUpdates,
  hasImages,
  imageVersionOf,
  isSameChange,
  type Majors,
  type Notice,
  noUpdates,
  type Offer,
  offersFor,
  updatableReleaseOf,
  withSightings,
} from './updates/offers.ts';
export {
  type AttemptEnd,
  endOfAttempt,
  interrupted,
  isCircumstance,
  notOffline,
  withEndedAttempt,
  withRehearsal,
  withSetback,
} from './updates/outcomes.ts';
export {
  admissionPagesOf,
  damageIn,
  isBroken,
  isFailure,
  type Page,
  type PageReply,
  pagesOf,
  type ReadPage,
  textOfComparison,
  textOfReply,
} from './updates/pages.ts';
export {
  basisOf,
  isRehearsed,
  nextUpdateStep,
  obstacleOfApp,
  type UpdateStep,
  type UpdateSubject,
  type UpdateWork,
  updatesReportOf,
} from './updates/updateRules.ts';
export {
  type AddressPart,
  addressPartsOf,
  asUsed,
  isPassable,
  isReservedSecret,
  ownVariables,
  registrySecret,
  type UsedService,
  unusedSecrets,
  unusedText,
  urlVariablesOf,
  variablePattern,
} from './variables.ts';
export { fileCopies, streamsMax, videoPeersKnownMs } from './video/limits.ts';
export {
  audienceOf,
  type FileSource,
  holdersOf,
  isSurplusCopy,
  type LiveSource,
  needsVideoProcess,
  type PlacedStream,
  type RecordingState,
  type SiteRange,
  type StoredCaptions,
  type Stream,
  type StreamCounters,
  type StreamSnapshot,
  type StreamState,
  streamNamePattern,
  type VideoPeer,
} from './video/stream.ts';
export { type Standing, StreamPeer } from './video/streamPeer.ts';
