import type { Socket } from 'node:net';
import { attempt, splitAddress } from '../../../../foundation/base/index.ts';
import type { Endpoint } from '../../../hosting/index.ts';
import { splice, type TcpRouter, type TcpTarget } from '../../links/index.ts';
import { connectTo, type Machine } from '../../machine/index.ts';
import { frontPostgres, frontRedis } from '../../postgres/index.ts';
import { addressesOf, type ContainerTask, type Driver, type WorkloadInit } from '../../workload/index.ts';
import { type ContainerHost, ContainerWorkload } from './containerWorkload.ts';
import type { UnpackedImage } from './images/unpackedImage.ts';
import { ServiceSwitch } from './network/serviceSwitch.ts';
import { Runc } from './runc.ts';

export interface ContainersInit {
  readonly machine: Machine;
  /** For the state of the runtime. */
  readonly folder: string;
  readonly router: TcpRouter;
  /** Passes a client to a database that checks its own passwords. */
  admit(app: string, service: string, client: Socket): void;
  /** Fetches and unpacks an image, unless this machine has it. */
  openImage(digest: string): Promise<UnpackedImage>;
  /** Gets a line for the log of the peer. */
  onFault(text: string): void;
}

/** The containers of this machine, and the network between them. Nothing is set up before the first one. */
export class Containers implements ContainerHost, Driver<ContainerTask> {
  readonly machine: Machine;
  readonly runc: Runc;
  readonly router: TcpRouter;
  readonly #init: ContainersInit;
  #switch: ServiceSwitch | undefined;
  #endpoints: readonly Endpoint[] = [];

  constructor(init: ContainersInit) {
    this.#init = init;
    this.machine = init.machine;
    this.router = init.router;
    this.runc = new Runc(init.folder);

    for (const id of this.runc.ids) void this.machine.isAlone.then(() => this.runc.remove(id));
  }

  get serviceSwitch(): ServiceSwitch {
    if (this.#switch === undefined) {
      this.#switch = new ServiceSwitch(this.#init.onFault);
      this.#switch.follow(this.#endpoints);
    }
    return this.#switch;
  }

  follow(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;
    this.#switch?.follow(endpoints);
  }

  async prepare(task: ContainerTask, init: WorkloadInit): Promise<ContainerWorkload> {
    const image = await this.#init.openImage(task.container.image!.digest);
    await this.machine.isAlone;

    const workload = new ContainerWorkload(task, image, init, this);
    try {
      await workload.network.open(!task.container.isInternal);
      await this.serviceSwitch.add(workload);
      return workload;
    } catch (error) {
      workload.close();
      throw error;
    }
  }

  route(socket: Socket, { task, init, variables }: ContainerWorkload, kind: Endpoint['kind'], target: TcpTarget): void {
    const { app, service } = target;
    if (kind === 'container') return this.router.pass(socket, target);

    // Other services are reached only by those that depend on them.
    const address = addressesOf(task, init.services).get(service);
    const { login, hasOwnLogins } = task.uses.find((used) => used.service === service) ?? {};
    if (hasOwnLogins) return this.#init.admit(app, service, socket);

    // The secret for a password may have been removed.
    const password = login && attempt(() => variables.expand(login.password));
    if (address === undefined || (login !== undefined && password === undefined)) {
      socket.destroy();
      return;
    }

    const url = new URL(address);
    const local = splitAddress(url.host);
    if (url.protocol === 'redis:') void frontRedis(socket, url, password);
    else if (login?.owner !== undefined) void frontPostgres(socket, url, login.owner, password!);
    else void splice(socket, connectTo(local.host, local.port));
  }
}
