import { assert } from '../../base/index.ts';
import { noPeer, type Volume, withPrimary } from '../../hosting/index.ts';
import { type DiskOperation, noLineage } from '../../volume/index.ts';
import type { DataMachine } from '../data/dataMachine.ts';
import { DataRun, type Fault } from '../data/dataRun.ts';
import { DiskModel } from './diskModel.ts';
import type { Image } from './medium.ts';
import { type Mount, VolumeChecks } from './volumeChecks.ts';
import { type VolumeNetwork, VolumeServer } from './volumeServer.ts';

/** The other crashes end only the process, and leave the cache of the disk. */
const powerLossShare = 0.8;
/** Repairs are short, so until this time a share of their operations is followed by a fault within `ambushMsMax`. */
const ambushUntilMs = 90_000;
const ambushShare = 0.015;
const ambushMsMax = 40;
const ambushDownMsMax = 8_000;
const operatorMs = 2_000;

/** One run of the scenario `volume`: the real protocol and rules, on models of disks, links and the store. */
export class VolumeRun extends DataRun implements VolumeNetwork {
  readonly kind = 'volume';
  readonly #checks = new VolumeChecks();
  readonly #disks = new Map<string, DiskModel>();
  readonly #servers = new Map<string, VolumeServer>();
  /** The machines that have ever lost their disks. */
  readonly #wiped = new Set<string>();
  #values = 0;
  #hasAmbushes = false;

  startServer(machine: DataMachine): VolumeServer {
    const disk = this.diskOf(machine.name);
    if (machine.random.chance(powerLossShare)) disk.losePower();
    this.#checks.checkStamps(machine.name, disk.durable);

    const server = new VolumeServer(machine, this, disk);
    this.#servers.set(machine.name, server);
    return server;
  }

  serverOf(peer: string): VolumeServer {
    return this.#servers.get(peer)!;
  }

  newValue(): number {
    return ++this.#values;
  }

  onMount(record: Volume, found: Image): Mount {
    this.universe.note(record.primary, 'mount', () => `term ${record.term}: ${found.join(' ')}`);

    const mount = this.#checks.onMount(record, found);
    this.checkCopies();
    return mount;
  }

  /** No fault of a run damages a disk. */
  onDamage(peer: string, extent: number): void {
    assert(false, `VOL-7: extent ${extent} differs on ${peer}`);
  }

  onFlush(mount: Mount): void {
    this.commits++;
    this.#checks.onFlush(mount);
    this.checkCopies();
  }

  protected override runFaults(): void {
    this.#hasAmbushes = true;
    this.#operate();
    super.runFaults();

    for (const [peer, { durable }] of this.#disks) this.#checks.checkStamps(peer, durable);
  }

  protected checkCopies(): void {
    const { primary, sync, lineage } = this.record!;

    for (const peer of [primary, sync].filter((one) => one !== noPeer)) {
      const isLost = this.#wiped.has(peer) && this.#lineageOn(peer) === noLineage;
      if (!isLost) this.#checks.checkCopy(peer, lineage, this.diskOf(peer).durable);
    }
  }

  protected faultsOf(machine: DataMachine, lastsMs: number): Readonly<Record<string, Fault>> {
    return {
      'quick restart': () => this.#crash(machine, 0),
      'lost disk': () => this.#loseDisk(machine, lastsMs),
      'forced takeover': () => this.forceTakeover(this.universe.random.pick(this.machines).name),
    };
  }

  protected diskOf(peer: string): DiskModel {
    const disk =
      this.#disks.get(peer) ?? new DiskModel(this.universe.random, (operation) => this.onOperation(peer, operation));
    this.#disks.set(peer, disk);

    return disk;
  }

  /** An operator gives up the last writes. The former primary may still run. */
  protected forceTakeover(peer: string): void {
    const origin = this.#lineageOn(peer);
    if (this.record === undefined || origin === noLineage) return;

    const lineage = this.universe.random.hex(16);
    const copies = [...new Set([...this.record.copies, peer])];
    this.replaceRecord({ ...withPrimary(this.record, peer), copies, lineage, origin });
  }

  protected onOperation(peer: string, { kind }: DiskOperation): void {
    if (kind === 'restore') this.seen.add('repair undone');

    const { random, nowMs } = this.universe;
    const { header, saved } = this.diskOf(peer).durable;
    assert(kind !== 'dropSaved' || header.phase === 'whole' || saved.size === 0, `VOL-4: ${peer} drops saved extents`);

    const isInRepair = kind === 'save' || kind === 'restore' || kind === 'setSavedAside';
    if (isInRepair && this.#hasAmbushes && nowMs < ambushUntilMs && random.chance(ambushShare))
      this.universe.after(random.below(ambushMsMax), () => this.#ambush(peer));
  }

  #ambush(repaired: string): void {
    const { random } = this.universe;
    const { primary } = this.record!;
    const victims = random.pick([[primary], [repaired], [primary, repaired]]);
    this.universe.note(repaired, 'fault', () => `crash of ${victims.join(' and ')} during a repair`);

    for (const peer of victims) this.#crash(this.machineOf(peer), random.below(ambushDownMsMax));
    if (random.chance(0.5)) this.forceTakeover(repaired);
  }

  #crash(machine: DataMachine, downMs: number): void {
    machine.boot = undefined;
    this.universe.after(downMs, () => machine.start());
  }

  /** The last disk with data is never lost. */
  #loseDisk(machine: DataMachine, downMs: number): void {
    if (this.#holders.every((peer) => peer === machine.name)) return;

    this.#crash(machine, downMs);
    this.#disks.delete(machine.name);
    this.#wiped.add(machine.name);
  }

  /** Only an operator can help a volume whose primary and named standby have both lost their data. */
  #operate(): void {
    this.universe.after(operatorMs, () => this.#operate());
    if (this.record === undefined || this.record.origin === 'new') return;

    const { primary, sync, lineage, origin } = this.record;
    const canContinue = (peer: string): boolean =>
      [primary, sync].includes(peer) && [lineage, origin].includes(this.#lineageOn(peer));
    if (this.#holders.some(canContinue)) return;

    assert(this.#wiped.has(primary) || origin !== '', `VOL-1: ${primary} leads without the data`);
    this.forceTakeover(this.universe.random.pick(this.#holders));
  }

  get #holders(): readonly string[] {
    return this.machines.map(({ name }) => name).filter((peer) => this.#lineageOn(peer) !== noLineage);
  }

  #lineageOn(peer: string): string {
    return this.diskOf(peer).durable.header.lineage;
  }
}
