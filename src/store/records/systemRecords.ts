import { type Bytes, bytesOfText, textOfBytes } from '../../foundation/base/index.ts';
import { type RecordCodec, RecordFamily, RecordRef } from './recordRef.ts';

/** The peer that manages something for the whole system. Each takeover raises the term. */
export interface ManagerRecord {
  readonly peer: string;
  readonly term: number;
}

/** The types of the values. A higher package adds the rows whose types it defines, by module augmentation. */
export interface RecordValues {
  origin: string;
  decisionCount: number;
  loads: string;
  loopManager: ManagerRecord;
  files: Bytes;
  appManager: ManagerRecord;
  streamManager: ManagerRecord;
  deployKey: string;
  challenges: string;
  maintenanceManager: ManagerRecord;
  drainedPeer: string;
  auditCount: number;
  scripts: Bytes;
  keyspaceEvents: string;
}

/** One row for each record. A name that ends in `/` is the prefix of a family. `isSaved`: backups have it. */
const rows = {
  policy: { name: 'policy', type: 'jsonWithInfinity', isSaved: true },
  /** The loops that an operator holds. */
  holds: { name: 'holds', type: 'json', isSaved: true },
  /** The version that created the system; missing if that version had no loops. */
  origin: { name: 'origin', type: 'json', isSaved: false },
  /** Settings that the loops have chosen for all peers. */
  orders: { name: 'orders', type: 'json', isSaved: false },
  restrictions: { name: 'restrictions', type: 'json', isSaved: false },
  decisions: { name: 'decision/', type: 'json', isSaved: true },
  decisionCount: { name: 'decisions', type: 'json', isSaved: true },
  /** By hour and peer: a line of JSON for each minute. */
  loads: { name: 'load/', type: 'text', isSaved: false },
  loopManager: { name: 'duty', type: 'json', isSaved: false },

  apps: { name: 'app/', type: 'json', isSaved: true },
  /** The archives of releases, by hash and part. */
  files: { name: 'files/', type: 'bytes', isSaved: true },
  placements: { name: 'hosting/placed/', type: 'json', isSaved: false },
  hostReports: { name: 'hosting/peer/', type: 'json', isSaved: false },
  /** The reports without their figures, for hosts, copies of data, and video. */
  hostStates: { name: 'hosting/state/host/', type: 'json', isSaved: false },
  dataStates: { name: 'hosting/state/data/', type: 'json', isSaved: false },
  videoStates: { name: 'hosting/state/tv/', type: 'json', isSaved: false },
  /** The current traffic of the services, from the manager. */
  serviceFigures: { name: 'hosting/figures', type: 'json', isSaved: false },
  appManager: { name: 'hosting/manager', type: 'json', isSaved: false },
  /** Authorises deployments in a system without passwords. The passwords of applications' stores derive from it. */
  deployKey: { name: 'hosting/key', type: 'json', isSaved: false },
  /** Keeps applications from joining a system without TLS. Missing until the first one runs. */
  peerKey: { name: 'hosting/peer-key', type: 'json', isSaved: false },

  /** The applications that expire. */
  previews: { name: 'hosting/preview/', type: 'json', isSaved: false },

  /** By application: the branch that it follows, with its last deployments. */
  sources: { name: 'source/', type: 'json', isSaved: true },
  /** By application: the count of its webhooks, and the problem of its last check. */
  sourceWakes: { name: 'hosting/source/wakes/', type: 'json', isSaved: false },
  sourceProblems: { name: 'hosting/source/problem/', type: 'json', isSaved: false },
  /** By `APP/NUMBER`: the output of the deployment of a commit. */
  sourceLogs: { name: 'hosting/source/log/', type: 'text', isSaved: false },
  /** By application: a deploy key that was shown before its branch is followed. It expires. */
  draftKeys: { name: 'hosting/source/key/', type: 'json', isSaved: false },

  /** Databases, kept folders, and the peers' reports about their copies. */
  data: { name: 'hosting/data/', type: 'json', isSaved: false },

  /** Backups have no video, so they omit the streams too. */
  streams: { name: 'tv/', type: 'json', isSaved: false },
  streamPlacements: { name: 'hosting/tv/placed/', type: 'json', isSaved: false },
  videoPeers: { name: 'hosting/tv/peer/', type: 'json', isSaved: false },
  streamManager: { name: 'hosting/tv/manager', type: 'json', isSaved: false },

  certificates: { name: 'certificate/', type: 'json', isSaved: true },
  acmeAccount: { name: 'acme/account', type: 'json', isSaved: true },
  /** Present while the system orders no certificates for new domains, because a proxy ends TLS. */
  ordersOff: { name: 'acme/off', type: 'json', isSaved: true },
  /** The responses to ACME challenges, by token. */
  challenges: { name: 'hosting/challenge/', type: 'json', isSaved: false },
  failedOrders: { name: 'hosting/failed-orders/', type: 'json', isSaved: false },
  /** The addresses that the system keeps in DNS. After a total loss, its successor must remove them. */
  dns: { name: 'hosting/dns', type: 'json', isSaved: true },
  /** The outcome of the last regular backups. */
  backups: { name: 'backups', type: 'json', isSaved: false },
  /** The repository that backups use, with its password. */
  repository: { name: 'hosting/repository', type: 'json', isSaved: false },
  /** The workflows in progress, the leases of their owners, and the last ones that have ended. */
  workflows: { name: 'hosting/workflow/active/', type: 'json', isSaved: false },
  workflowLeases: { name: 'hosting/workflow/lease/', type: 'json', isSaved: false },
  endedWorkflows: { name: 'hosting/workflow/ended/', type: 'json', isSaved: false },
  /** By application: the changes that build or wait for their turn. */
  pendingChanges: { name: 'hosting/pending/', type: 'json', isSaved: false },
  /** By application: its restore points. Those of volumes are in no backup. */
  points: { name: 'hosting/points/', type: 'json', isSaved: false },
  /** The backups of the stores of applications on the disks of peers. */
  localStores: { name: 'hosting/local-stores', type: 'json', isSaved: false },
  /** By application: its newer images, and what became of them. */
  updates: { name: 'hosting/updates/', type: 'json', isSaved: false },
  /** By `APP/ID`: the open commands and connections of operators. Each expires unless its peer renews it. */
  sessions: { name: 'hosting/session/', type: 'json', isSaved: false },
  /** The restore of a store that a peer below `levelFor.workflows` runs. It expires unless that peer renews it. */
  storeRestore: { name: 'hosting/store-restore', type: 'json', isSaved: false },
  /** The peer that orders certificates and writes regular backups. */
  maintenanceManager: { name: 'hosting/maintenance', type: 'json', isSaved: false },

  /** The name of the running peer that is drained. */
  drainedPeer: { name: 'hosting/drain', type: 'json', isSaved: false },
  /** The current or last upgrade. */
  upgrade: { name: 'hosting/upgrade', type: 'json', isSaved: false },
  /** The machine that is being patched, and the round of an operator. */
  machineUpdates: { name: 'hosting/machine-updates', type: 'json', isSaved: false },

  /** The sources of SCRIPT LOAD, by store and hash. Like Redis, a backup omits them. */
  scripts: { name: 'hosting/script/', type: 'bytes', isSaved: false },

  /** The libraries of FUNCTION LOAD, by the prefix of their store. */
  functions: { name: 'functions/', type: 'json', isSaved: true },

  /** The setting `notify-keyspace-events`. */
  keyspaceEvents: { name: 'hosting/keyspace-events', type: 'text', isSaved: false },
  users: { name: 'user/', type: 'json', isSaved: true },
  /** A restore would bring revoked ones back. */
  tokens: { name: 'hosting/token/', type: 'json', isSaved: false },
  /** The peers of a system with TLS, by the hashes of their keys. */
  peers: { name: 'peer/', type: 'json', isSaved: false },
  invitations: { name: 'invitation/', type: 'json', isSaved: false },
  authority: { name: 'authority', type: 'json', isSaved: false },
  auditEvents: { name: 'audit/', type: 'json', isSaved: true },
  auditCount: { name: 'audits', type: 'json', isSaved: true },
} as const;

/** Stands for Infinity until the JSON is complete. No policy has this text as a value. */
const infinity = 'Infinity';

const json: RecordCodec<unknown> = {
  encode: (value) => bytesOfText(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(textOfBytes(bytes)),
};

const codecs: Readonly<Record<Rows[keyof Rows]['type'], RecordCodec<unknown>>> = {
  json,
  // Infinity means `never` in several settings. JSON lacks it, but a number that is too large is parsed as Infinity.
  jsonWithInfinity: {
    encode: (value) => {
      const text = JSON.stringify(value, (_, one) => (one === Number.POSITIVE_INFINITY ? infinity : one));
      return bytesOfText(text.replaceAll(`:"${infinity}"`, ':1e999'));
    },
    decode: json.decode,
  },
  text: { encode: bytesOfText, decode: textOfBytes },
  bytes: { encode: (bytes: Bytes) => bytes, decode: (bytes) => bytes },
};

type Rows = typeof rows;
type ValueOf<Row> = Row extends keyof RecordValues ? RecordValues[Row] : unknown;
type SystemRecords = {
  readonly [Row in keyof Rows]: Rows[Row]['name'] extends `${string}/`
    ? RecordFamily<ValueOf<Row>>
    : RecordRef<ValueOf<Row>>;
};

/** All records of the system. */
export const systemRecords = Object.fromEntries(
  Object.entries(rows).map(([row, { name, type }]) => [
    row,
    new (name.endsWith('/') ? RecordFamily : RecordRef)(name, codecs[type]),
  ]),
) as SystemRecords;

/**
 * Whether backups have the record with this name. A record of a later version is saved unless its name begins with
 * `hosting/`, as in version 0.3.0.
 */
export function isSavedRecord(name: string): boolean {
  const row = (Object.keys(rows) as (keyof Rows)[]).find((one) => systemRecords[one].matches(name));
  return row === undefined ? !name.startsWith('hosting/') : rows[row].isSaved;
}
