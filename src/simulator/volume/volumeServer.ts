import type { DataOrder, Volume, VolumeOrder } from '../../apps/hosting/index.ts';
import {
  type CopyReply,
  type CopyRequest,
  type Link,
  type RestartFindings,
  VolumeCopy,
  volumeTickMs,
} from '../../apps/volume/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';
import { type DataMachine, type DataServer, dataName } from '../data/dataMachine.ts';
import { isLost, markedLost } from './damage.ts';
import type { After, DiskModel } from './diskModel.ts';
import { LinkEnd, type Route } from './linkModel.ts';
import { geometry, sectorBytes } from './medium.ts';
import { type UserHost, VolumeUser } from './volumeUser.ts';

export interface VolumeNetwork extends UserHost {
  readonly universe: Universe;
  /** Returns the server of a machine's last boot. */
  serverOf(peer: string): VolumeServer;
  onDamage(peer: string, extent: number): void;
  onLoss(record: Volume, sector: number): void;
  /** A machine begins to act as the primary of a record. */
  onLead(record: Volume): void;
  onRestartCheck(peer: string, findings: RestartFindings): void;
}

const scrubEveryMs = 16_000;

/** The real `VolumeCopy` during one boot of a machine. It is mounted whenever it may be. */
export class VolumeServer implements DataServer {
  readonly #machine: DataMachine;
  readonly #network: VolumeNetwork;
  readonly #disk: DiskModel;
  #running: { readonly copy: VolumeCopy; readonly record: Volume } | undefined;
  #user: VolumeUser | undefined;
  /** The term of the last mount that has ended for a move. */
  #unmountedTerm = 0;

  constructor(machine: DataMachine, network: VolumeNetwork, disk: DiskModel) {
    this.#machine = machine;
    this.#network = network;
    this.#disk = disk;
  }

  /** Whether it has mounted in its present term. */
  get hasPassedCheck(): boolean {
    return this.#user?.hasPassedCheck === true || this.#unmountedTerm === this.#running?.record.term;
  }

  report(): ReturnType<DataServer['report']> {
    const running = this.#running;
    // All machines compete for the creation of the volume.
    if (running === undefined) return { databases: {}, volumes: {}, claims: { [dataName]: this.#machine.name } };

    return { databases: {}, volumes: { [running.record.id]: running.copy.state } };
  }

  follow({ volumes: [order] }: DataOrder): void {
    if (order === undefined) return;

    const isNewTerm = order.record.term !== this.#running?.record.term;
    if (isNewTerm) this.#user = undefined;
    if (isNewTerm && order.record.primary === this.#machine.name) this.#network.onLead(order.record);

    const copy = this.#running?.copy ?? this.#start(order);
    copy.follow({ ...order, scrubEveryMs });
    this.#running = { copy, record: order.record };
  }

  step(): void {
    if (this.#user?.hasFailed) this.#user = undefined;

    if (this.#running?.copy.isOpen) {
      this.#user ??= new VolumeUser(this.#network, this.#machine.random, this.#running.copy, this.#running.record);
      this.#user.step();
    } else if (this.#user?.isAtRest) {
      this.#unmountedTerm = this.#running!.record.term;
      this.#user = undefined;
    }
  }

  #start(order: VolumeOrder): VolumeCopy {
    const { name, random } = this.#machine;
    const after: After = (delayMs, run) => this.#machine.after(delayMs, run);

    const copy = new VolumeCopy(
      {
        peer: name,
        geometry,
        disk: this.#disk.open(after),
        dial: (peer, term) => this.#dial(this.#network.serverOf(peer), term),
        digest: (bytes) => bytes.join(),
        checksum: (bytes) => new Uint32Array(bytes.slice().buffer)[0]!,
        newId: () => random.hex(16),
        isInUse: () => this.#user !== undefined,
        onDamage: (peer, extent) => this.#network.onDamage(peer, extent),
        onLoss: ({ offset }, bytes) => {
          this.#network.onLoss(this.#running!.record, offset / sectorBytes);
          return new Uint8Array(new Uint32Array(bytes.slice().buffer).map(markedLost).buffer);
        },
        hasLostSector: (bytes) => new Uint32Array(bytes.slice().buffer).some(isLost),
        onRestartCheck: (findings) => this.#network.onRestartCheck(name, findings),
      },
      order,
    );

    const tick = (): void => {
      copy.tick();
      after(volumeTickMs, tick);
    };
    after(volumeTickMs, tick);

    return copy;
  }

  #dial(other: VolumeServer, term: number): Link<CopyRequest, CopyReply> {
    const routes = { forth: this.#routeTo(other), back: other.#routeTo(this) };

    return LinkEnd.dial<CopyRequest, CopyReply>(this.#network.universe, routes, (link) =>
      other.#running === undefined ? link.close() : other.#running.copy.accept(term, link),
    );
  }

  #routeTo(other: VolumeServer): Route {
    return () => {
      if (other.#machine.boot?.server !== other) return 'lost';

      return this.#machine.reaches(other.#machine) ? 'open' : 'blocked';
    };
  }
}
