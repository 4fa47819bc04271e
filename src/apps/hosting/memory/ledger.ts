import type { Host, InstanceReport, Placement } from '../instance.ts';
import type { PlacedApp } from '../order.ts';
import { reserveBytesMax, reserveBytesMin, reserveShare } from './limits.ts';
import { claimedBytes, type MemoryNeed, needOf, serviceOfPlacement, startNeedOf } from './need.ts';

/** The memory of one machine, in bytes. */
export interface MachineAccount {
  readonly totalBytes: number;
  readonly reserveBytes: number;
  /** The available memory, less the needs of starting instances. */
  availableBytes: number;
  /** The difference between the remembered and the current use of running instances. */
  headroomBytes: number;
  /** The memory of instances that are about to end. */
  endingBytes: number;
}

interface Measurement extends Pick<InstanceReport, 'state' | 'sinceMs'> {
  readonly bytes: number | undefined;
}

/** Peers on one machine share its memory. */
export function machineOf({ machine, peer }: Host): string {
  return machine || peer;
}

/** The memory of all machines during one pass. Each placement of the pass is booked, whichever application it is for. */
export class MemoryLedger {
  /** By machine. One whose peers are too old to measure has none. */
  readonly #accounts = new Map<string, MachineAccount>();
  /** By `APP ID`. */
  readonly #measurements = new Map<string, Measurement>();
  /** By peer: the limits of the instances that were booked. */
  readonly #bookedBytes = new Map<string, number>();

  constructor(apps: readonly PlacedApp[], hosts: readonly Host[]) {
    const placedIds = new Set(apps.flatMap(({ app, placed }) => placed.instances.map(({ id }) => `${app.name} ${id}`)));
    for (const host of hosts) this.#openAccount(host, placedIds);

    const hostsByPeer = new Map(hosts.map((host) => [host.peer, host]));
    for (const one of apps)
      for (const placement of one.placed.instances) this.#expect(one, placement, hostsByPeer.get(placement.peer));
  }

  accountOf(host: Host): Readonly<MachineAccount> | undefined {
    return this.#accounts.get(machineOf(host));
  }

  /** Returns undefined unless the instance is ready and measured. */
  measuredBytesOf(app: string, { id }: Placement): number | undefined {
    const measurement = this.#measurements.get(`${app} ${id}`);
    return measurement?.state === 'ready' ? measurement.bytes : undefined;
  }

  /** Returns the wall time at which a measured instance became ready. */
  sinceMsOf(app: string, { id }: Placement): number {
    return this.#measurements.get(`${app} ${id}`)!.sinceMs;
  }

  /** Returns the memory for new instances, which may use half of the reserve; undefined if it is unknown. */
  roomOn(host: Host): number | undefined {
    const account = this.accountOf(host);
    return account && account.availableBytes - account.reserveBytes / 2;
  }

  /** Returns the memory that is left above the reserve when all instances have their remembered use. */
  spareOn(host: Host): number {
    const account = this.accountOf(host);
    if (account === undefined) return Number.POSITIVE_INFINITY;

    return account.availableBytes - account.headroomBytes - account.reserveBytes;
  }

  /** Whether a peer can take an instance now. */
  canTake(host: Host, need: MemoryNeed): boolean {
    if (host.isLeaving || !host.hasRoom) return false;

    const roomBytes = this.roomOn(host);
    const canReserve = host.freeBytes - (this.#bookedBytes.get(host.peer) ?? 0) >= need.limitBytes;
    if (roomBytes === undefined) return canReserve;

    return roomBytes >= claimedBytes(need) || (need.isDeclared && canReserve && roomBytes >= need.expectedBytes);
  }

  /** The same when the instances that are ending have ended. */
  canSoonTake(host: Host, need: MemoryNeed): boolean {
    const endingBytes = this.accountOf(host)?.endingBytes ?? 0;
    const isFreeing = endingBytes > 0 && this.roomOn(host)! + endingBytes >= claimedBytes(need);

    return isFreeing || this.canTake(host, need);
  }

  /** Ranks a peer for a new instance: 0 while half of its memory stays free, and higher as it gets fuller. */
  crowdingOn(host: Host, { expectedBytes }: MemoryNeed): number {
    const { totalBytes = 1 } = this.accountOf(host) ?? {};
    const spareShare = (this.spareOn(host) - expectedBytes) / totalBytes;

    return Math.max(0, 4 - Math.floor(10 * spareShare));
  }

  book(host: Host, { expectedBytes, limitBytes }: MemoryNeed): void {
    this.#bookedBytes.set(host.peer, (this.#bookedBytes.get(host.peer) ?? 0) + limitBytes);

    const account = this.#accounts.get(machineOf(host));
    if (account !== undefined) account.availableBytes -= expectedBytes;
  }

  #openAccount(host: Host, placedIds: ReadonlySet<string>): void {
    if (host.machineMemory === undefined) return;

    const { totalBytes, availableBytes } = host.machineMemory;
    const reserveBytes = Math.min(reserveBytesMax, Math.max(reserveBytesMin, reserveShare * totalBytes));
    const opened = { totalBytes, reserveBytes, availableBytes, headroomBytes: 0, endingBytes: 0 };
    const account = this.#accounts.get(machineOf(host)) ?? opened;
    account.availableBytes = Math.min(account.availableBytes, availableBytes);
    this.#accounts.set(machineOf(host), account);

    const measured = new Map(host.memory?.map(({ app, id, ownBytes }) => [`${app} ${id}`, ownBytes]));
    for (const { app, id, state, sinceMs } of host.instances) {
      const name = `${app} ${id}`;
      const bytes = measured.get(name);
      this.#measurements.set(name, { state, sinceMs, bytes });
      if (!placedIds.has(name)) account.endingBytes += bytes ?? 0;
    }
  }

  #expect(owner: PlacedApp, placement: Placement, host: Host | undefined): void {
    const account = host && this.#accounts.get(machineOf(host));
    const service = serviceOfPlacement(owner, placement);
    if (account === undefined || service === undefined || placement.isDone) return;

    const { state, bytes } = this.#measurements.get(`${owner.app.name} ${placement.id}`) ?? {};
    const missingFor = ({ expectedBytes }: MemoryNeed): number => Math.max(0, expectedBytes - (bytes ?? 0));
    const isStarting = state !== 'ready' || bytes === undefined;
    const comingBytes = isStarting ? missingFor(startNeedOf(owner, service)) : 0;

    account.availableBytes -= comingBytes;
    account.headroomBytes += Math.max(0, missingFor(needOf(owner, service)) - comingBytes);
  }
}
