/** The four kinds of self-management. A policy decides for each how much the system does by itself. */
export const axes = ['configure', 'heal', 'tune', 'protect'] as const;
export type Axis = (typeof axes)[number];

/** `act`: the loops of the axis act. `advise`: they only report what they would do. `off`: they do not run. */
export const authorities = ['act', 'advise', 'off'] as const;
export type Authority = (typeof authorities)[number];

/** How far an image may move: to a new digest of its tag, also to a later patch, or also to a later minor version. */
export const reaches = ['digest', 'patch', 'minor'] as const;
export type Reach = (typeof reaches)[number];

/** The goals and limits of the loops: the values of a policy, or their defaults. */
export interface Settings {
  /** The highest share of a core that a peer may use for long, from 0 to 1. */
  readonly loadMax: number;
  /** The number of members of a cell; `auto`: five from five peers on while the disks have room, else three. */
  readonly copies: 'auto' | 1 | 3 | 5 | 7;
  /** The highest used share of a disk, from 0 to 1: above it a peer gets no more copies. */
  readonly diskMax: number;
  /** A cell with more bytes, in keys and values, is split. */
  readonly cellBytesMax: number;
  /** A cell with more commands per second is split; Infinity: only its load on the peer counts. */
  readonly cellCommandsMax: number;
  /** Two neighbouring cells with fewer bytes together are merged; 0: never. */
  readonly mergeBytesMax: number;
  /** A member that is dead for longer is replaced, in milliseconds. */
  readonly memberDeadMs: number;
  /** How often the copies of a cell or a volume are compared, in milliseconds; Infinity: never. */
  readonly scrubEveryMs: number;
  /** How many bytes the loops may copy between peers in an hour. Repairs are not limited. */
  readonly copiedBytesPerHourMax: number;
  /** The most instances of a service of an application, and the most memory of each, in bytes. */
  readonly instancesMax: number;
  readonly instanceBytesMax: number;
  /** A script may do the work that Redis does in this time, in milliseconds. */
  readonly scriptBudgetMs: number;
  /** `optional`: a database or a volume whose standbys are away goes on alone, also with three or more machines. */
  readonly standby: 'required' | 'optional';
  /** The authority of the loops of each axis. */
  readonly authority: Readonly<Record<Axis, Authority>>;
  /** Public services without a domain get a name below this one. */
  readonly baseDomain?: string;
  /** Applications with public services sleep after this time without clients, unless their file says otherwise. */
  readonly sleepAfterMs: number;
  /** `public`: the ingress passes commands with a token on to its peer. */
  readonly commands: 'private' | 'public';
  /** A list of the networks whose `X-Forwarded-*` headers all peers trust, in which `cloudflareProxies` may stand. */
  readonly proxies?: string;
  /** The DNS provider with its login, and the list of the names whose addresses follow the peers. */
  readonly dnsProvider?: string;
  readonly dnsNames?: string;
  /** A list of `PEER=ADDRESS`, for peers that visitors do not reach at the address at which other peers do. */
  readonly dnsAddresses?: string;
  readonly dnsTtlMs?: number;
  /** The authority of the loop that patches and reboots machines, and the text of the times at which it may begin. */
  readonly maintenanceMode: Authority;
  readonly maintenanceWindow: string;
  /** Whether it takes a machine that no other one can stand in for. */
  readonly maintenanceDowntime: 'allow' | 'refuse';
  /** A step of a machine that takes longer causes an alert, in milliseconds. */
  readonly maintenanceTimeoutMs: number;
  /** The authority of the loop that updates images, how far it goes, and how long it waits after it has seen one. */
  readonly updateMode: Authority;
  readonly updateReach: Reach;
  readonly updateWaitMs: number;
  /** A list of `APP=VALUE`. Each replaces one of these three for an application. */
  readonly updateExceptions?: string;
  /** Regular backups; undefined: none. */
  readonly backup: BackupPolicy | undefined;
  /** The URL that is called when an alert fires or is resolved; undefined: none. */
  readonly alertWebhook: string | undefined;
  /** The URLs of receivers with formats of their own. */
  readonly alertSlack?: string;
  readonly alertDiscord?: string;
  readonly alertNtfy?: string;
  readonly alertManager?: string;
  /** An SMTP server with its login, the sender and the recipients. */
  readonly alertEmail?: string;
  /** The URL that is called every minute while the system serves. */
  readonly alertHeartbeat?: string;
}

/** It has a folder, a repository or both. */
export interface BackupPolicy extends Omit<BackupSettings, 'folder'> {
  readonly folder?: string;
  /** The address of a restic repository, with its login. */
  readonly repository?: string;
  /** The number of past weeks and months whose first backups stay in the repository; missing: none. */
  readonly weekly?: number;
  readonly monthly?: number;
  /** The bytes that test restores may download from the repository in 30 days; missing: the default. */
  readonly trialBytes?: number;
  /** How long the bucket keeps each state of the repository against all keys; missing: it is not protected. */
  readonly protectMs?: number;
}

/** The backups into a folder. */
export interface BackupSettings {
  /** A folder on the peer that writes the backups, best one that all peers share. */
  readonly folder: string;
  readonly everyMs: number;
  /** How many backups are kept. */
  readonly keep: number;
}

/** Returns undefined if the policy names no folder. */
export function folderBackupsOf(policy: BackupPolicy | undefined): BackupSettings | undefined {
  return policy?.folder === undefined
    ? undefined
    : { folder: policy.folder, everyMs: policy.everyMs, keep: policy.keep };
}

/** The entry of `proxies` that stands for the networks of Cloudflare. */
export const cloudflareProxies = 'cloudflare';

/** The value of `sleep` that stands for `never`. */
export const neverSleeps = 0;

const mebibyte = 1024 * 1024;

export const defaultSettings: Settings = {
  loadMax: 0.7,
  copies: 'auto',
  diskMax: 0.8,
  cellBytesMax: 256 * mebibyte,
  cellCommandsMax: Number.POSITIVE_INFINITY,
  mergeBytesMax: 64 * mebibyte,
  memberDeadMs: 60_000,
  scrubEveryMs: 24 * 3_600_000,
  copiedBytesPerHourMax: 100 * 1024 * mebibyte,
  instancesMax: 100,
  instanceBytesMax: 1024 * 1024 * mebibyte,
  scriptBudgetMs: 1_000,
  standby: 'required',
  sleepAfterMs: neverSleeps,
  commands: 'private',
  authority: { configure: 'act', heal: 'act', tune: 'act', protect: 'act' },
  maintenanceMode: 'advise',
  maintenanceWindow: '02:00-05:00 UTC',
  maintenanceDowntime: 'refuse',
  maintenanceTimeoutMs: 15 * 60_000,
  updateMode: 'off',
  updateReach: 'patch',
  updateWaitMs: 3 * 86_400_000,
  backup: undefined,
  alertWebhook: undefined,
};
