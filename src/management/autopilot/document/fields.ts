import { memberDeadMsMin } from '../../../store/cell/index.ts';
import { authorities, defaultSettings, jobsOf, neverSleeps, reaches, type SettingPath } from '../index.ts';
import { dnsAddresses, dnsNames, dnsProvider } from './dnsNotation.ts';
import {
  commandsLeast,
  commandsMost,
  copiedMost,
  diskLeast,
  diskMost,
  dnsTtlLeast,
  dnsTtlMost,
  everyLeast,
  everyMost,
  instanceBytesLeast,
  keepMost,
  loadLeast,
  memberDeadMost,
  monthlyMost,
  protectLeast,
  protectMost,
  scriptBudgetLeast,
  scriptBudgetMost,
  sizeLeast,
  sizeMost,
  sleepLeast,
  sleepMost,
  turnTimeoutLeast,
  turnTimeoutMost,
  weeklyMost,
} from './limits.ts';
import { mailAddress } from './mailNotation.ts';
import {
  bytesPerHour,
  choice,
  domainName,
  duration,
  folder,
  type Notation,
  perSecond,
  repositoryAddress,
  share,
  size,
  webAddress,
  wholeNumber,
} from './notation.ts';
import { proxies } from './proxyNotation.ts';
import { updateExceptions, updateWait } from './updateNotation.ts';
import { windowNotation } from './window.ts';

/** One setting of the document. */
export interface Field {
  /** Its place in the document, such as `goals.cpu`. */
  readonly name: string;
  readonly notation: Notation;
  /** Its description in the manual. */
  readonly about: string;
  /** Its names in options of `selfman start` and in other systems, for suggestions. */
  readonly alsoCalled: readonly string[];
}

const never = Number.POSITIVE_INFINITY;
const authority = choice(authorities);
export const sleepTime = duration({ min: sleepLeast, max: sleepMost, never: neverSleeps }, 's');

/** All settings, in the order of the manual. */
export const fields: Readonly<Record<SettingPath, Field>> = {
  loadMax: {
    name: 'goals.cpu',
    notation: share({ min: loadLeast, max: 1 }),
    about: 'share of a core; a peer that uses more for long splits its busiest cell',
    alsoCalled: ['load', 'core'],
  },
  diskMax: {
    name: 'goals.disk',
    notation: share({ min: diskLeast, max: diskMost }),
    about: 'used share of a disk; a peer above it gets no more copies',
    alsoCalled: ['storage'],
  },
  copies: {
    name: 'goals.replicas',
    notation: choice(['auto', 1, 3, 5, 7]),
    about: 'copies of each key. `auto`: five from five peers on while the disks have room, else three',
    alsoCalled: ['copies', 'replication-factor', 'num-replicas'],
  },
  cellBytesMax: {
    name: 'guardrails.split-size',
    notation: size({ min: sizeLeast, max: sizeMost, never }),
    about: 'a cell with more keys and values is split',
    alsoCalled: ['split-bytes', 'cell-size', 'range-max-bytes'],
  },
  cellCommandsMax: {
    name: 'guardrails.split-commands',
    notation: perSecond({ min: commandsLeast, max: commandsMost, never }),
    about: 'a cell that gets more commands is split',
    alsoCalled: ['cell-commands'],
  },
  mergeBytesMax: {
    name: 'guardrails.merge-size',
    notation: size({ min: sizeLeast, max: sizeMost, never: 0 }),
    about: 'neighbouring cells with less together are merged; at most half of `split-size`',
    alsoCalled: ['merge-bytes', 'merge-below', 'range-min-bytes'],
  },
  memberDeadMs: {
    name: 'guardrails.member-dead',
    notation: duration({ min: memberDeadMsMin, max: memberDeadMost }, 's'),
    about: 'a member of a cell that is dead for longer is replaced',
    alsoCalled: ['member-dead-ms', 'time-until-store-dead'],
  },
  copiedBytesPerHourMax: {
    name: 'guardrails.rebalance',
    notation: bytesPerHour({ min: sizeLeast, max: copiedMost }),
    about: 'how much the loops copy between peers; repairs are not limited',
    alsoCalled: ['copied', 'rebalance-rate'],
  },
  instancesMax: {
    name: 'guardrails.instances',
    notation: wholeNumber({ min: 1, max: defaultSettings.instancesMax }),
    about: 'most instances of a service of an application, whatever its file says',
    alsoCalled: ['max-instances', 'scale'],
  },
  instanceBytesMax: {
    name: 'guardrails.instance-memory',
    notation: size({ min: instanceBytesLeast, max: defaultSettings.instanceBytesMax }),
    about: 'most memory of each instance, whatever the file says',
    alsoCalled: ['memory', 'max-memory'],
  },
  scriptBudgetMs: {
    name: 'guardrails.script-budget',
    notation: duration({ min: scriptBudgetLeast, max: scriptBudgetMost }, 's'),
    about: 'a Redis script is aborted after the work that Redis does in this time',
    alsoCalled: ['lua-time-limit', 'busy-reply-threshold'],
  },
  standby: {
    name: 'guardrails.standby',
    notation: choice(['required', 'optional']),
    about:
      'required: with three or more machines, writes to a database or a volume wait for a standby. optional: they go on with one copy after a few seconds',
    alsoCalled: ['synchronous-mode-strict', 'alone'],
  },
  'authority.configure': {
    name: 'loops.configure',
    notation: authority,
    about: jobsOf('configure'),
    alsoCalled: ['configuration'],
  },
  'authority.heal': {
    name: 'loops.heal',
    notation: authority,
    about: jobsOf('heal'),
    alsoCalled: ['repair'],
  },
  'authority.tune': {
    name: 'loops.tune',
    notation: authority,
    about: jobsOf('tune'),
    alsoCalled: ['optimize'],
  },
  'authority.protect': {
    name: 'loops.protect',
    notation: authority,
    about: jobsOf('protect'),
    alsoCalled: ['protection'],
  },
  scrubEveryMs: {
    name: 'scrub',
    notation: duration({ min: everyLeast, max: everyMost, never }, 'h'),
    about: 'how often the copies of a cell or a volume are compared',
    alsoCalled: ['scrub-hours'],
  },
  baseDomain: {
    name: 'domain',
    notation: domainName,
    about: 'public services without a domain get a name below it at their next deployment',
    alsoCalled: ['base-domain', 'wildcard'],
  },
  sleepAfterMs: {
    name: 'sleep',
    notation: sleepTime,
    about:
      'an application with a public service sleeps after this time without clients, unless its file says otherwise',
    alsoCalled: ['idle', 'auto-stop', 'scale-to-zero'],
  },
  commands: {
    name: 'commands',
    notation: choice(['private', 'public']),
    about: 'public: commands with a token also reach the system at port 443',
    alsoCalled: ['api', 'admin'],
  },
  proxies: {
    name: 'proxies',
    notation: proxies,
    about: 'proxies in front of the ingress whose X-Forwarded headers are believed',
    alsoCalled: ['trusted-proxies', 'real-ip'],
  },
  dnsProvider: {
    name: 'dns.provider',
    notation: dnsProvider,
    about: 'the server or the API that has your zones, with its key',
    alsoCalled: ['token', 'server', 'cloudflare'],
  },
  dnsNames: {
    name: 'dns.names',
    notation: dnsNames,
    about: 'their addresses follow the peers that serve; a wildcard also gets a certificate',
    alsoCalled: ['records', 'domains', 'zone'],
  },
  dnsAddresses: {
    name: 'dns.addresses',
    notation: dnsAddresses,
    about: 'public addresses of peers, if other peers reach them at other ones',
    alsoCalled: ['ips', 'public'],
  },
  dnsTtlMs: {
    name: 'dns.ttl',
    notation: duration({ min: dnsTtlLeast, max: dnsTtlMost }, 's'),
    about: 'how long resolvers keep an address; 60 s if it is missing',
    alsoCalled: [],
  },
  maintenanceMode: {
    name: 'maintenance.mode',
    notation: authority,
    about: '`act`: machines are patched and rebooted in turn. `advise`: conditions name what is due',
    alsoCalled: ['patches', 'reboot'],
  },
  maintenanceWindow: {
    name: 'maintenance.window',
    notation: windowNotation,
    about: 'when the turn of a machine, a rehearsal or an update may begin',
    alsoCalled: ['schedule', 'days', 'time-zone', 'start-time'],
  },
  maintenanceDowntime: {
    name: 'maintenance.downtime',
    notation: choice(['allow', 'refuse']),
    about: '`allow`: also take a machine whose work no other one can do, as with fewer than three',
    alsoCalled: ['allow-downtime'],
  },
  maintenanceTimeoutMs: {
    name: 'maintenance.timeout',
    notation: duration({ min: turnTimeoutLeast, max: turnTimeoutMost }, 's'),
    about: 'a reboot or another step that takes longer causes an alert',
    alsoCalled: [],
  },
  updateMode: {
    name: 'updates.mode',
    notation: authority,
    about: '`act`: new images are rehearsed and applied. `advise`: only rehearsed. `off`: no registry is asked',
    alsoCalled: ['auto-update', 'watchtower'],
  },
  updateReach: {
    name: 'updates.reach',
    notation: choice(reaches),
    about: 'an image follows its tag, also goes to later patches, or also to later minor versions',
    alsoCalled: ['level', 'range'],
  },
  updateWaitMs: {
    name: 'updates.wait',
    notation: updateWait,
    about: 'how long a new image waits after it was first seen',
    alsoCalled: ['delay', 'cooldown', 'minimum-release-age'],
  },
  updateExceptions: {
    name: 'updates.except',
    notation: updateExceptions,
    about: 'other values of these three for single applications',
    alsoCalled: ['exceptions', 'exclude', 'ignore'],
  },
  'backup.folder': {
    name: 'backup.folder',
    notation: folder,
    about: 'folder for backups of the store and of databases, best one that all peers share',
    alsoCalled: ['path', 'directory'],
  },
  'backup.repository': {
    name: 'backup.repository',
    notation: repositoryAddress,
    about: 'S3 bucket for encrypted backups of all data',
    alsoCalled: ['bucket', 's3', 'restic'],
  },
  'backup.everyMs': {
    name: 'backup.every',
    notation: duration({ min: everyLeast, max: everyMost }, 'h'),
    about: 'time between two backups; 24 h if it is missing',
    alsoCalled: ['interval', 'schedule'],
  },
  'backup.keep': {
    name: 'backup.keep',
    notation: wholeNumber({ min: 1, max: keepMost }),
    about: 'number of backups that are kept; 7 with a repository if it is missing',
    alsoCalled: ['retention'],
  },
  'backup.weekly': {
    name: 'backup.weekly',
    notation: wholeNumber({ min: 1, max: weeklyMost }),
    about: 'number of past weeks whose first backup stays in the repository',
    alsoCalled: ['weeks', 'keep-weekly'],
  },
  'backup.monthly': {
    name: 'backup.monthly',
    notation: wholeNumber({ min: 1, max: monthlyMost }),
    about: 'number of past months whose first backup stays in the repository',
    alsoCalled: ['months', 'keep-monthly'],
  },
  'backup.trialBytes': {
    name: 'backup.downloads',
    notation: size({ min: sizeLeast, max: copiedMost }),
    about: 'how much test restores download from the repository in 30 days; 100 GB if it is missing',
    alsoCalled: ['verify', 'egress'],
  },
  'backup.protectMs': {
    name: 'backup.protect',
    notation: duration({ min: protectLeast, max: protectMost }, 'd'),
    about: 'how long no key can destroy a backup in the bucket; needs S3 Object Lock, and cannot be taken back',
    alsoCalled: ['lock', 'immutable'],
  },
  alertWebhook: {
    name: 'alerts.webhook',
    notation: webAddress,
    about: 'gets a POST when something needs a person, and when that is resolved',
    alsoCalled: ['notify'],
  },
  alertSlack: {
    name: 'alerts.slack',
    notation: webAddress,
    about: 'an incoming webhook of Slack or Mattermost',
    alsoCalled: ['mattermost'],
  },
  alertDiscord: {
    name: 'alerts.discord',
    notation: webAddress,
    about: 'a webhook of a Discord channel',
    alsoCalled: [],
  },
  alertNtfy: {
    name: 'alerts.ntfy',
    notation: webAddress,
    about: 'a topic of ntfy',
    alsoCalled: [],
  },
  alertManager: {
    name: 'alerts.alertmanager',
    notation: webAddress,
    about: "the address of Prometheus' Alertmanager",
    alsoCalled: ['prometheus'],
  },
  alertEmail: {
    name: 'alerts.email',
    notation: mailAddress,
    about: 'an SMTP server, and the addresses that get a mail',
    alsoCalled: ['mail', 'smtp'],
  },
  alertHeartbeat: {
    name: 'alerts.heartbeat',
    notation: webAddress,
    about: 'gets a GET every minute, so its silence tells that the system is down',
    alsoCalled: ['watchdog', 'ping'],
  },
};

const byName = new Map(
  Object.entries(fields).map(([path, field]) => [field.name, [path as SettingPath, field] as const]),
);

/** The setting with this name in the document, and its place in the settings. */
export function fieldNamed(name: string): readonly [SettingPath, Field] | undefined {
  return byName.get(name);
}

/** The groups of the document, such as `goals`. */
export const groups: readonly string[] = [
  ...new Set([...byName.keys()].flatMap((name) => (name.includes('.') ? name.slice(0, name.indexOf('.')) : []))),
];
