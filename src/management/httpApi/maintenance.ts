import type { SelfTestKind } from './selfTest.ts';

/** One archive of nodejs.org. */
export interface NodeArchive {
  readonly version: string;
  readonly url: string;
  readonly sha256: string;
}

/** The origin of Node: a copy of nodejs.org/dist, and the text of the SHASUMS256.txt of one release. */
export interface NodeSource {
  readonly mirror: string;
  readonly checksums: string;
}

/** `testing` follows `installing` and `rebooting`. `recovering`: the system gets its copies back, and is watched. */
export type TurnPhase = 'draining' | 'installing' | 'testing' | 'rebooting' | 'recovering' | 'failed';

/** The maintenance of one machine. It is the lock that keeps all others waiting. */
export interface MaintenanceTurn {
  /** A second attempt has another one. */
  readonly id: string;
  readonly peer: string;
  /** A later peer may have the same name. */
  readonly peerId: string;
  readonly phase: TurnPhase;
  /** Why the machine needs it. */
  readonly reason: string;
  /** The release that replaces its Node; missing: it updates its packages. */
  readonly node?: NodeArchive | undefined;
  readonly allowsDowntime: boolean;
  /** The tests that the machine has passed before, and the ids of the problems that it had. */
  readonly passed: readonly SelfTestKind[];
  readonly knownProblems: readonly string[];
  /** From the phase `rebooting` on: the boot that is to end. */
  readonly bootId?: string | undefined;
  /** What it waits for, or why it has failed. */
  readonly obstacle?: string | undefined;
}

/** A round that an operator has begun with `selfman machine update`. */
export interface MaintenanceRequest {
  readonly id: string;
  readonly allowsDowntime: boolean;
  readonly node?: NodeSource | undefined;
  /** The machines that are not done. */
  readonly waiting: readonly {
    readonly name: string;
    readonly obstacle?: string | undefined;
    /** During this round. */
    readonly hasRebooted?: true;
  }[];
  /** What some machines could not update, each as `PEER: REASON`. The others went on. */
  readonly leftovers?: readonly string[] | undefined;
  /** Why it has ended early. */
  readonly failure?: string | undefined;
}

/** The response to `GET /maintenance`. Peers of two versions share this record, so fields can only be added. */
export interface MaintenanceReport {
  readonly turn?: MaintenanceTurn | undefined;
  /** The current or last one. */
  readonly request?: MaintenanceRequest | undefined;
  /** The version of Node that was taken back. Only a request that names a Node tries it again. */
  readonly rejectedNode?: string | undefined;
  /** By peer: the reason for a reboot that its last reboot has not removed. */
  readonly lastingReboots?: Readonly<Record<string, string>> | undefined;
}

/** The operating system of a machine, as its `os-release` names it. */
export interface Distribution {
  /** Such as `debian`, `13` and `trixie`. */
  readonly id: string;
  readonly version: string;
  readonly codename: string;
}

/** The software of a machine, and what is outdated there. */
export interface ServerReport {
  readonly distribution: Distribution;
  readonly nodeVersion: string;
  /** A later release of the same major version. */
  readonly newerNode?: NodeArchive | undefined;
  /** The number of packages that apt would update. */
  readonly updates: number;
  readonly securityUpdates: readonly string[];
  /** The security updates that apt would not install: they are held, or would remove a package. */
  readonly keptBack: readonly string[];
  /** apt would begin the change to another release of the distribution. */
  readonly changesRelease: boolean;
  readonly rebootReason?: string | undefined;
  /** Why the last search for updates was incomplete. */
  readonly checkProblem?: string | undefined;
  /** When a package was last changed, in milliseconds since 1970. */
  readonly changedAtMs?: number | undefined;
}

/** The response to `GET /machine`. */
export interface MachineStatus {
  /** Why this peer cannot update its machine, as a predicate about it. */
  readonly limitation?: string | undefined;
  /** It runs on the Node of `machine add`, which can be replaced. */
  readonly hasOwnNode: boolean;
  /** Missing unless the peer runs under a unit of `selfman service`. */
  readonly server?: ServerReport | undefined;
}

export function isOpenRequest(request: MaintenanceRequest | undefined): request is MaintenanceRequest {
  return request !== undefined && request.failure === undefined && request.waiting.length > 0;
}

/** Returns a predicate about its machine, such as `reboots`. */
export function activityOf({ phase, node }: MaintenanceTurn): string {
  const texts = {
    draining: 'hands over its work',
    installing: node === undefined ? 'installs updates' : `changes to Node ${node.version}`,
    testing: 'runs its self-test',
    rebooting: 'reboots',
    recovering: 'waits until the system is healthy',
    failed: 'has failed',
  };

  return texts[phase];
}
