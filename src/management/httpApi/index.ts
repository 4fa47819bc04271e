/** The types of the HTTP API, shared by servers and clients. */

export { type AuditProblem, type AuditReport, auditShownMax, type RotationReport } from './access/audit.ts';
export { auditProblemText, auditSentenceOf, isRefusal } from './access/auditSentence.ts';
export type { NewToken, TokenReport } from './access/tokens.ts';
export { type LoginReport, passwordBytes, setUserCommand, userInLine } from './access/users.ts';
export type { AlertNotification, AlertTestReport } from './alerts.ts';
export {
  type DataReport,
  type DisabledAccess,
  disabledLines,
  progressOfRestore,
  type RestoreReport,
  replacedRestoreText,
  restoreIn,
  type StoreReport,
} from './apps/appData.ts';
export type {
  AppReport,
  AppSetup,
  CertificateOrders,
  CertificateReport,
  Changed,
  Commit,
  DeployLine,
  DomainReport,
  GivenDomain,
  LogReport,
  OverriddenSecret,
  ReleaseCause,
  Remembered,
  RemovedAppReport,
  TunnelReport,
  VariableReport,
} from './apps/apps.ts';
export {
  deafAddressesOf,
  hasPublicIngress,
  isRollingOut,
  letsEncrypt,
  previewSecondsMax,
  stateOfApp,
  stoppedText,
  terminalSilenceMsMax,
  terminalTypePattern,
} from './apps/apps.ts';
export {
  type CallableInstanceReport,
  type CallableNamesReport,
  type CallableReport,
  type CallableTypeReport,
  localApp,
} from './apps/callables.ts';
export type { AppNodesReport, NodeReport, NodesReport } from './apps/components.ts';
export type { PartReport, PointCause, PointReport, RestorePlanReport, UncoveredReport } from './apps/points.ts';
export {
  type CommitDeployment,
  commitTextLengthMax,
  commitTextOf,
  type FilesRequest,
  isDeploying,
  lastRealOf,
  type PlanOptions,
  type PlanReport,
  type PullRequestReport,
  type SourceAccess,
  type SourceReport,
  type SourceRequest,
  shortHashOf,
  textOfDeployment,
  webhookPathPrefix,
} from './apps/sources.ts';
export {
  type Announcement,
  type AppUpdatesReport,
  type ImageChange,
  type ImageVersion,
  noImagesText,
  type RehearsalReport,
  sameImageText,
  textOfChanges,
  type UpdateReport,
  unknownResult,
  versionsOf,
} from './apps/updates.ts';
export {
  type BackupPartReport,
  hasFinishedRound,
  neverChanges,
  type ProtectionReport,
  partText,
  type RecoveryPhase,
  type RepositoryReport,
} from './backups.ts';
export { allCells, takeoverAdvice, unavailableCells } from './cells.ts';
export {
  type CommandReply,
  type CutString,
  commandsBytesMax,
  commandsMax,
  consoleSecurityPolicy,
  editScript,
  type PrefixesReport,
} from './console.ts';
export type { AppLoopReport, DecisionReport, LoadReport, LoopsReport } from './decisions.ts';
export { type DiskReport, type StoredKind, storedKinds } from './disk.ts';
export {
  type Condition,
  type ConditionSeverity,
  type FaultTolerance,
  findingOf,
  type HealthReport,
  severityLabels,
  textOfCondition,
} from './health.ts';
export {
  type AppMetric,
  appMetrics,
  type HistoryReport,
  historyMinutesMax,
  type PeerMetric,
  peerMetrics,
  type SurgeReport,
} from './history.ts';
export {
  activityOf,
  type Distribution,
  isOpenRequest,
  type MachineStatus,
  type MaintenanceReport,
  type MaintenanceRequest,
  type MaintenanceTurn,
  type NodeArchive,
  type NodeSource,
  type ServerReport,
  type TurnPhase,
} from './maintenance.ts';
export {
  atParameter,
  hasStreams,
  type NetworkProblem,
  type NetworkReport,
  type PairReport,
  pathTextOf,
  roundTripTextOf,
} from './network.ts';
export {
  abandonedMidway,
  cancelledEnding,
  changeIdBytes,
  changeIdHeader,
  isInProgress,
  mustWaitFor,
  mustWaitStatus,
  type OperationReport,
  originOf,
  outcomeIsOpen,
  restoreWaitMsMax,
  type WorkflowKind,
} from './operations.ts';
export type { CellGroup, Finding, OverviewApp, OverviewPeer, OverviewReport, Severity } from './overview.ts';
export { type PolicyReport, policyBytesMax, type SettingReport } from './policy.ts';
export { jsonWithoutProgramOutput, withoutProgramOutput } from './programOutput.ts';
export { problemsIn, type SelfTestKind, type SelfTestProblem, type SelfTestResult, selfTestKinds } from './selfTest.ts';
export { size } from './size.ts';
export type {
  BackupReport,
  CellReport,
  CopyReport,
  DegreeReport,
  FigureReport,
  PeerReport,
  SelfReport,
  StatusReport,
} from './status.ts';
export {
  type AudienceSummary,
  captionBytesMax,
  type EncoderAccess,
  type PublishRequest,
  type ShareScope,
  type SiteReport,
  type StreamDetails,
  type StreamLink,
  type StreamReport,
  shareScopes,
  uploadPartBytes,
} from './streams.ts';
export { otherSystemStatus, systemHeader } from './systemHeader.ts';
export {
  isUnderWay,
  packageBytesMax,
  type UpgradePeer,
  type UpgradeReport,
  type UpgradeState,
  type UpgradeStatus,
} from './upgrade.ts';
export { isOlder, version } from './version.ts';
