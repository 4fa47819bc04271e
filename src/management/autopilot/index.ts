/**
 * The loops by which the system runs itself: each senses, decides by rules, acts, and records why. The same code runs on
 * real and on simulated peers.
 */

export type { ActionOf, DataChange } from './action.ts';
export { Autopilot, type AutopilotInit } from './autopilot.ts';
export { size } from './figures.ts';
export { ordersIn } from './governor.ts';
export { hourId, type Minute, minutesIn } from './history/minute.ts';
export { type Replayed, replay } from './history/replay.ts';
export { hostingLoops } from './hostingLoops.ts';
export { splitCeilingTimes } from './limits.ts';
export { isLoopName, type LoopName, loopNames } from './loop.ts';
export { type LoopAction, LoopControl, type LoopControlHost } from './loopControl.ts';
export { slownessOf } from './loops/rules.ts';
export { autopilotProtocol } from './messages.ts';
export type { PeerLoad } from './peerLoads.ts';
export { publishEveryMs } from './peerLoads.ts';
export { jobsOf } from './policy/axisJobs.ts';
export { type DnsAccess, dnsAccessOf, dnsProviderForms, dnsTtlMsDefault, entriesOfList } from './policy/dnsSettings.ts';
export {
  type EffectiveSettings,
  effectiveSettings,
  mergeBytesLimit,
} from './policy/effectiveSettings.ts';
export { flatten, type GivenSettings, type SettingPath, type SettingValue, unflatten } from './policy/flatSettings.ts';
export { type MailAccess, mailAccessOf, mailFaultIn } from './policy/mailSettings.ts';
export type { PolicyRecord } from './policy/policyRecord.ts';
export {
  type Authority,
  type Axis,
  authorities,
  axes,
  type BackupPolicy,
  type BackupSettings,
  cloudflareProxies,
  defaultSettings,
  folderBackupsOf,
  neverSleeps,
  type Reach,
  reaches,
  type Settings,
} from './policy/settings.ts';
export { type UpdateSettings, updateExceptionOf, updateSettingsOf } from './policy/updateSettings.ts';
export { type LoopReport, Loops, type Question } from './port.ts';
export { type PortSnapshot, Protection } from './protection.ts';
export { activeIn, type Quarantine } from './quarantine/quarantines.ts';
export { Symptoms } from './quarantine/symptoms.ts';
export { asOf, concerns, type Decision, textOfDecision, textOfProposal } from './records/decision.ts';
export { DecisionLog } from './records/decisionLog.ts';
