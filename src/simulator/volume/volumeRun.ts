import { noPeer, type Volume, withPrimary } from '../../apps/hosting/index.ts';
import { type DiskOperation, noLineage, type RestartFindings, unitsOf } from '../../apps/volume/index.ts';
import { assert } from '../../foundation/base/index.ts';
import type { DataMachine } from '../data/dataMachine.ts';
import { DataRun, type Fault } from '../data/dataRun.ts';
import { DamageChecks } from './damageChecks.ts';
import { DiskModel } from './diskModel.ts';
import { type Image, sectorBytes, sectorCount } from './medium.ts';
import { RestartChecks } from './restartChecks.ts';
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
/** The operator chooses a copy after the primary has been rejected at this many looks. */
const rejectedLooksMax = 10;
/** The other damage has no checksums, like data from before they were kept. */
const checksumShare = 0.5;
const damagedSectorsMax = 6;

/** One run of the scenario `volume`: the real protocol and rules, on models of disks, links and the store. */
export class VolumeRun extends DataRun implements VolumeNetwork {
  readonly kind = 'volume';
  readonly #checks = new VolumeChecks();
  readonly #disks = new Map<string, DiskModel>();
  readonly #damage = new DamageChecks(this.#disks);
  readonly #restarts = new RestartChecks(this.#disks);
  readonly #servers = new Map<string, VolumeServer>();
  /** The machines that have ever lost their disks. */
  readonly #wiped = new Set<string>();
  #values = 0;
  #rejectedLooks = 0;
  #hasAmbushes = false;

  startServer(machine: DataMachine): VolumeServer {
    const disk = this.diskOf(machine.name);
    if (machine.random.chance(powerLossShare)) disk.losePower();
    this.#checks.checkStamps(machine.name, disk.durable);
    this.#restarts.onStart(machine.name);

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

  onChecked(record: Volume, repaired: readonly number[]): void {
    this.#damage.onChecked(record, repaired);
    this.#restarts.onChecked(record);
  }

  onLead(record: Volume): void {
    this.#restarts.onLead(record);
  }

  onRestartCheck(peer: string, findings: RestartFindings): void {
    this.universe.note(peer, 'restart check', () => JSON.stringify(findings));
    this.#restarts.onFindings(peer, findings);
  }

  onRead(record: Volume, found: Image): void {
    this.#damage.checkRead(record, found);
  }

  onLoss(record: Volume, sector: number): void {
    this.#damage.checkLoss(record, sector);
  }

  onDamage(peer: string, extent: number): void {
    assert(this.#damage.hasBegun, `VOL-7: extent ${extent} differs on ${peer}`);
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
      'damaged sectors': () => this.#damageCopy(machine, 'sectors', lastsMs),
      'truncated image': () => this.#damageCopy(machine, 'tail', lastsMs),
      'deleted image': () => this.#deleteImage(machine, lastsMs),
      'forced takeover': () => this.forceTakeover(this.universe.random.pick(this.machines).name),
    };
  }

  protected diskOf(peer: string): DiskModel {
    const disk = this.#disks.get(peer) ?? this.#newDisk(peer);
    this.#disks.set(peer, disk);

    return disk;
  }

  /** An operator gives up the last writes. The former primary may still run. */
  protected forceTakeover(peer: string): void {
    const origin = this.#lineageOn(peer);
    if (this.record === undefined || origin === noLineage) return;

    const lineage = this.universe.random.hex(16);
    const copies = [...new Set([...this.record.copies, peer])];
    this.#damage.forcedTerms.add(this.record.term + 1);
    this.replaceRecord({ ...withPrimary(this.record, peer), copies, lineage, origin });
  }

  protected onOperation(peer: string, operation: DiskOperation): void {
    const { kind } = operation;
    if (kind === 'write') this.#damage.checkWrite(peer, unitsOf(operation.change, sectorBytes));
    this.#damage.checkOverwritten();
    this.#damage.noteImage(peer);

    if (kind === 'restore') this.seen.add('repair undone');

    const { random, nowMs } = this.universe;
    const { header, saved } = this.diskOf(peer).durable;
    const isRemoval = kind === 'dropSaved' || kind === 'retireSaved';
    assert(!isRemoval || header.phase === 'whole' || saved.size === 0, `VOL-4: ${peer} drops saved extents`);

    const isInRepair = kind === 'save' || kind === 'restore' || kind === 'setSavedAside';
    if (isInRepair && this.#hasAmbushes && nowMs < ambushUntilMs && random.chance(ambushShare))
      this.universe.after(random.below(ambushMsMax), () => this.#ambush(peer));
  }

  protected damageSectors(peer: string, sectors: readonly number[], hasChecksums: boolean): void {
    this.universe.note(peer, 'fault', () => `damage ${hasChecksums ? 'with' : 'without'} checksums in ${sectors}`);

    this.diskOf(peer).damage(sectors, hasChecksums);
    this.#damage.onDamage(peer, this.serverOf(peer).hasPassedCheck);
    this.#restarts.onDamage();
  }

  /** One copy is damaged at a time. A lost tail stands for a truncation that the length of the file does not show. */
  #damageCopy({ name }: DataMachine, part: 'sectors' | 'tail', downMs: number): void {
    if (this.#damage.hasDamage || this.#lineageOn(name) === noLineage) return;

    const { random } = this.universe;
    const { image } = this.diskOf(name).current;
    const written = [...image.keys()].filter((sector) => image[sector] !== 0);
    const tail = written.slice(random.below(written.length + 1));
    const count = part === 'tail' ? sectorCount : 1 + random.below(damagedSectorsMax);

    this.damageSectors(name, tail.slice(0, count), random.chance(checksumShare));
    this.#provokeTakeover(name, downMs);
  }

  /** The volume process opens a copy again, and empty, when it finds its image gone or too short. */
  #deleteImage(machine: DataMachine, downMs: number): void {
    this.#loseDisk(machine, 0);
    this.#provokeTakeover(machine.name, downMs);
  }

  #provokeTakeover(peer: string, downMs: number): void {
    if (this.record === undefined) return;

    const way = this.universe.random.pick(['move', 'crash', 'restart', 'restart of all', 'none']);
    if (way === 'crash') this.#crash(this.machineOf(this.record.primary), downMs);
    else if (way === 'restart') this.#crash(this.machineOf(this.record.primary), 0);
    else if (way === 'restart of all') for (const machine of this.machines) this.#crash(machine, 0);
    else if (way === 'move' && peer !== this.record.primary) this.replaceRecord({ ...this.record, preferred: peer });
  }

  #ambush(repaired: string): void {
    const { random } = this.universe;
    const { primary } = this.record!;
    const victims = random.pick([[primary], [repaired], [primary, repaired]]);
    this.universe.note(repaired, 'fault', () => `crash of ${victims.join(' and ')} during a repair`);

    for (const peer of victims) this.#crash(this.machineOf(peer), random.below(ambushDownMsMax));
    if (random.chance(0.5)) this.forceTakeover(repaired);
  }

  #newDisk(peer: string): DiskModel {
    return new DiskModel(this.universe.random, (operation) => this.onOperation(peer, operation));
  }

  #crash(machine: DataMachine, downMs: number): void {
    machine.boot = undefined;
    this.universe.after(downMs, () => machine.start());
  }

  /** The last disk with data is never lost. */
  #loseDisk(machine: DataMachine, downMs: number): void {
    if (this.#holders.every((peer) => peer === machine.name)) return;

    this.#crash(machine, downMs);
    this.#disks.set(machine.name, this.#newDisk(machine.name));
    this.#damage.onLostDisk();
    this.#wiped.add(machine.name);
  }

  /** Only an operator can help a volume whose primary and named standby have both lost their data, or are damaged. */
  #operate(): void {
    this.universe.after(operatorMs, () => this.#operate());
    if (this.record === undefined || this.record.origin === 'new') return;

    const { primary, sync, lineage, origin } = this.record;
    this.#rejectedLooks = this.diskOf(primary).durable.header.isRejected ? this.#rejectedLooks + 1 : 0;
    if (this.#rejectedLooks > rejectedLooksMax) return this.forceTakeover(this.universe.random.pick(this.#holders));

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
