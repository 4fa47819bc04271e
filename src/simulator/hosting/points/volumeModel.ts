import {
  type DatabaseOrder,
  pendingReversalOf,
  type RepositoryOrder,
  type Volume,
  type VolumeOrder,
  type VolumeState,
} from '../../../apps/hosting/index.ts';
import { type PostgresHost, PostgresModel } from '../../models/index.ts';
import type { Surroundings } from '../machine.ts';
import { MountModel } from './mountModel.ts';

/** Models the copy of a volume. Standbys and failovers follow the rules of a database, so its log is that of one. */
export class VolumeModel {
  readonly server: PostgresModel;
  /** Only on the open primary. */
  mount: MountModel | undefined;
  readonly #host: PostgresHost;
  readonly #world: Surroundings;
  #order: VolumeOrder;

  constructor(host: PostgresHost, order: VolumeOrder, world: Surroundings) {
    this.server = new PostgresModel(host);
    this.#host = host;
    this.#order = order;
    this.#world = world;
  }

  get record(): Volume {
    return this.#order.record;
  }

  get state(): VolumeState {
    const { isMoving, sync } = this.record;
    const state = { ...this.server.state!, ...this.mount?.state };

    // Unlike PostgreSQL, a primary that has stopped for a move keeps its links.
    return isMoving && sync !== '' && this.#host.reach(sync) ? { ...state, standbys: [sync] } : state;
  }

  follow(order: VolumeOrder): void {
    this.#order = order;
    this.server.follow(order as unknown as DatabaseOrder);

    this.#unmountIfOutdated();
    this.mount?.follow(order);
  }

  step(repository: RepositoryOrder | undefined): void {
    const { server } = this;
    server.step();
    this.#unmountIfOutdated();
    if (!server.isOpen) return;

    const world = this.#world;
    const { space } = world.machines.find(({ name }) => name === this.#host.name)!;
    this.mount ??= new MountModel({ server, log: this.#host.disk!.log, world, space }, this.#order);
    this.mount.step(repository);
  }

  #unmountIfOutdated(): void {
    const { mount, record } = this;
    if (mount === undefined) return;

    const reversal = pendingReversalOf(record)?.id ?? mount.reversal;
    if (this.server.isOpen && mount.term === record.term && mount.reversal === reversal && !mount.hasFailed) return;

    mount.close();
    this.mount = undefined;
  }
}
