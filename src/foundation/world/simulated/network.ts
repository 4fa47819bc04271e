import type { Random } from '../../base/index.ts';
import { type Address, type Frame, frameBytes } from '../index.ts';
import type { Bandwidth } from './bandwidth.ts';
import type { SimulatedHost } from './host.ts';
import type { Latency } from './latency.ts';
import { linkTimeoutMs } from './limits.ts';
import { type Access, reachBetween } from './nat.ts';
import { Transfers } from './transfers.ts';
import type { Universe } from './universe.ts';

/** The behaviour of the whole network, until it is changed. */
export interface NetworkConditions {
  /** Minimum one-way latency between peers. */
  readonly latencyMs: number;
  /** Mean of an exponentially distributed delay on top of it, which reorders frames. */
  readonly tailMs: number;
  readonly lossProbability: number;
  readonly duplicateProbability: number;
  /** The latency of each frame, instead of `latencyMs` and `tailMs`. */
  readonly latency?: Latency | undefined;
  /** The bandwidth of each host. Its frames share it fairly, and wait. Unlimited if omitted. */
  readonly bandwidth?: ((host: string) => Bandwidth) | undefined;
  /**
   * The network access of each host. Pairs whose NATs block each other cannot communicate. All hosts are open if
   * omitted.
   */
  readonly access?: ((host: string) => Access) | undefined;
  /** Whether two hosts can never communicate, even after `heal`. Must be the same for (a, b) and (b, a). */
  readonly apart?: ((a: string, b: string) => boolean) | undefined;
}

const calm: NetworkConditions = { latencyMs: 0.2, tailMs: 0.2, lossProbability: 0, duplicateProbability: 0 };

const noMessages: readonly string[] = [];

const endless: Bandwidth = { up: Number.POSITIVE_INFINITY, down: Number.POSITIVE_INFINITY };

/** One direction between two hosts. */
interface Path {
  isCut: boolean;
  clogMs: number;
  /** The state that the sender was told; undefined before its first frame. */
  isUp: boolean | undefined;
}

/** A frame on its way. */
interface Sent {
  readonly from: SimulatedHost;
  readonly to: SimulatedHost;
  readonly path: Path;
  readonly frame: Frame;
  readonly sentMs: number;
}

/**
 * The network between hosts. Each pair has a path in each direction, with latency, loss, duplication, cuts and clogs.
 */
export class SimulatedNetwork {
  readonly #universe: Universe;
  readonly #random: Random;
  /** The conditions at the start. */
  readonly #usual: NetworkConditions;
  #conditions: NetworkConditions;
  /** By the index of the sender, then of the receiver. A path is created when it is first used. */
  readonly #paths: Map<number, Path>[] = [];
  readonly #transfers: Transfers;
  readonly #hosts = new Map<Address, SimulatedHost>();
  framesSent = 0;
  framesLost = 0;

  constructor(universe: Universe, random: Random, conditions: Partial<NetworkConditions>) {
    this.#universe = universe;
    this.#random = random;
    this.#usual = { ...calm, ...conditions };
    this.#conditions = this.#usual;
    this.#transfers = new Transfers(universe, (host) => this.#conditions.bandwidth?.(host) ?? endless);
  }

  /** Changes the behaviour of the network from now on. */
  setConditions(conditions: Partial<NetworkConditions>): void {
    this.#conditions = { ...this.#conditions, ...conditions };
    this.#universe.note('network', 'conditions', () => JSON.stringify(this.#conditions));
  }

  /** Restores the conditions from the start. */
  restoreConditions(): void {
    this.setConditions(this.#usual);
  }

  /** Drops everything from one host to the other. The opposite direction stays open. */
  cutOneWay(from: SimulatedHost, to: SimulatedHost): void {
    this.#path(from, to).isCut = true;
    this.#universe.note('network', 'cut', () => `${from.name} > ${to.name}`);
  }

  /** Drops everything between the two hosts. */
  cut(a: SimulatedHost, b: SimulatedHost): void {
    this.cutOneWay(a, b);
    this.cutOneWay(b, a);
  }

  /** Full partition: hosts of different groups cannot reach each other. */
  partition(groups: readonly (readonly SimulatedHost[])[]): void {
    for (const group of groups) {
      for (const other of groups) {
        if (group !== other) for (const a of group) for (const b of other) this.cutOneWay(a, b);
      }
    }
  }

  /** Partitions two groups, except that `bridge` still reaches both. Only it sees the whole system. */
  partitionWithBridge(left: readonly SimulatedHost[], bridge: SimulatedHost, right: readonly SimulatedHost[]): void {
    const without = (group: readonly SimulatedHost[]) => group.filter((host) => host !== bridge);
    this.partition([without(left), without(right)]);
  }

  /** Delays everything from one host to the other by this time. */
  clog(from: SimulatedHost, to: SimulatedHost, delayMs: number): void {
    this.#path(from, to).clogMs = delayMs;
    this.#universe.note('network', 'clog', () => `${from.name} > ${to.name} by ${delayMs} ms`);
  }

  /** Ends cuts and clogs between the two hosts. */
  healBetween(a: SimulatedHost, b: SimulatedHost): void {
    for (const path of [this.#path(a, b), this.#path(b, a)]) {
      path.isCut = false;
      path.clogMs = 0;
    }
    this.#universe.note('network', 'heal', () => `${a.name} = ${b.name}`);
  }

  /** Ends all cuts and clogs. */
  heal(): void {
    for (const path of this.#paths.flatMap((paths) => [...paths.values()])) {
      path.isCut = false;
      path.clogMs = 0;
    }
    this.#universe.note('network', 'heal', () => 'everywhere');
  }

  isCut(from: SimulatedHost, to: SimulatedHost): boolean {
    return this.#path(from, to).isCut;
  }

  /** Whether two hosts could talk if nothing was cut. */
  canTalk(a: SimulatedHost, b: SimulatedHost): boolean {
    return a === b || !this.#isShut(a, b);
  }

  /** @internal */
  attach(host: SimulatedHost): void {
    this.#hosts.set(host.address, host);
  }

  /** A peer starts on this host. It knows nothing of its paths, whatever earlier peers were told. @internal */
  begin(host: SimulatedHost): void {
    for (const path of this.#paths[host.index]?.values() ?? []) path.isUp = undefined;
  }

  /** The peer of this host died: peers with a connection to it are told that it closed. @internal */
  forget(host: SimulatedHost): void {
    for (const other of this.#hosts.values()) {
      if (other === host) continue;
      const back = this.#paths[host.index]?.get(other.index);
      const path = this.#paths[other.index]?.get(host.index);
      if (path?.isUp && !path.isCut && !back?.isCut) this.#lose(other, host, path, 'it closed the connection');
    }
  }

  /** @internal */
  transmit(from: SimulatedHost, address: Address, frame: Frame): void {
    this.framesSent++;
    const to = this.#hosts.get(address);
    if (to === undefined) {
      from.hearWire({ kind: 'down', address, reason: 'there is nobody at this address' });
      return;
    }

    const path = this.#path(from, to);
    if (path.isCut || this.#isShut(from, to) || this.#random.chance(this.#conditions.lossProbability)) {
      this.#drop(from, to, path, frame);
      return;
    }

    this.#deliverLater(from, to, path, frame);
    if (this.#random.chance(this.#conditions.duplicateProbability)) this.#deliverLater(from, to, path, frame);
  }

  #drop(from: SimulatedHost, to: SimulatedHost, path: Path, frame: Frame): void {
    this.framesLost++;
    for (const message of this.#messages(from, 'lost', frame))
      this.#universe.note(from.name, 'lost', () => `> ${to.name}  ${message}`);

    const isShut = (): boolean => path.isCut || this.#isShut(from, to);
    if (!isShut() || path.isUp === false) return;

    this.#universe.after(linkTimeoutMs, () => {
      if (isShut() && path.isUp !== false) this.#lose(from, to, path, 'no answer');
    });
  }

  #deliverLater(from: SimulatedHost, to: SimulatedHost, path: Path, frame: Frame): void {
    const sent = { from, to, path, frame, sentMs: this.#universe.nowMs };
    if (this.#conditions.bandwidth === undefined) this.#travel(sent);
    else this.#transfers.begin(from.name, to.name, frameBytes(frame), () => this.#travel(sent));
  }

  #travel(sent: Sent): void {
    this.#universe.scheduleWith(this.#delayMs(sent), this.#arrive, sent);
  }

  /** One function for all frames: a closure for each would be a large part of the cost of a small message. */
  readonly #arrive = ({ from, to, path, frame, sentMs }: Sent): void => {
    if (!to.isRunning) {
      this.framesLost++;
      if (path.isUp !== false) this.#lose(from, to, path, 'connection refused');
      return;
    }

    if (!path.isUp) {
      path.isUp = true;
      from.hearWire({ kind: 'up', address: to.address });
    }

    this.#universe.trace.mixPart(frame);
    for (const message of this.#messages(to, 'hears', frame))
      this.#universe.note(to.name, 'hears', () => `${from.name} @ ${sentMs.toFixed(3)}  ${message}`);

    const { start, bytes, at, end } = frame;
    to.hearWire({ kind: 'frame', link: from.index, sender: start, bytes, at, end });
  };

  /** The lines of the trace for a frame, one for each message. Costs nothing if the trace does not keep them. */
  #messages(reader: SimulatedHost, kind: string, frame: Frame): readonly string[] {
    return this.#universe.trace.keeps(reader.name, kind) ? reader.read(frame) : noMessages;
  }

  #lose(from: SimulatedHost, to: SimulatedHost, path: Path, reason: string): void {
    path.isUp = false;
    this.#universe.after(this.#conditions.latencyMs, () =>
      from.hearWire({ kind: 'down', address: to.address, reason }),
    );
  }

  /** Whether the network access of the two hosts, or `apart`, lets nothing through. */
  #isShut(from: SimulatedHost, to: SimulatedHost): boolean {
    const { access, apart } = this.#conditions;
    if (apart?.(from.name, to.name)) return true;
    return access !== undefined && reachBetween(access(from.name), access(to.name)) === 'none';
  }

  #delayMs({ from, to, path }: Sent): number {
    const { latencyMs, tailMs, latency } = this.#conditions;
    if (latency !== undefined) return path.clogMs + latency(from, to, this.#random);
    return latencyMs + path.clogMs - Math.log(1 - this.#random.fraction()) * tailMs;
  }

  #path(from: SimulatedHost, to: SimulatedHost): Path {
    const paths = (this.#paths[from.index] ??= new Map());
    let path = paths.get(to.index);
    if (path === undefined) {
      path = { isCut: false, clogMs: 0, isUp: undefined };
      paths.set(to.index, path);
    }
    return path;
  }
}
