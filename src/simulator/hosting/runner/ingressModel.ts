import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type Assignment,
  PathRates,
  type Route,
  type RunnerOrder,
  type RunnerReport,
} from '../../../apps/hosting/index.ts';
import { chooseRelease, ReleaseWatch } from '../../../apps/runner/ingress/index.ts';
import { AppClients } from '../../../apps/runner/links/index.ts';
import { appName, orderPath } from '../applications.ts';
import { absenceEffectMs, stepMs, targetWaitMsMax } from '../limits.ts';
import type { Machine, Surroundings } from '../machine.ts';
import type { ShopPrograms } from '../points/shopPrograms.ts';
import { InstanceModel, type Visit } from './instanceModel.ts';

export interface IngressModelInit {
  readonly machine: Machine;
  readonly world: Surroundings;
  readonly shop: ShopPrograms | undefined;
  /** The ready instances of this machine. */
  ready(): readonly Assignment[];
  onChange(): void;
}

/** Models the way of a request to `shop`, without HTTP. The rules for sleep, canaries, rates and paths are real. */
export class IngressModel {
  readonly #init: IngressModelInit;
  readonly #clients: AppClients;
  readonly #watch = new ReleaseWatch();
  readonly #rates = new PathRates();
  /** By their ids. Those that have ended keep their counters. */
  readonly #instances = new Map<string, InstanceModel>();
  #route: Route | undefined;

  constructor(init: IngressModelInit) {
    this.#init = init;
    this.#clients = new AppClients(init.onChange);
  }

  get report(): Pick<RunnerReport, 'appUse' | 'regressions' | 'traffic'> {
    const traffic = InstanceModel.trafficOf([...this.#instances.values()]);

    return { traffic, appUse: this.#clients.report, regressions: this.#watch.regressions };
  }

  follow({ routes, sleepers = [], assignments }: RunnerOrder): void {
    this.#route = routes.find(({ app, service }) => app === appName && service === 'web');
    this.#clients.follow(sleepers);
    this.#watch.follow(routes);
    this.#rates.follow(this.#route?.rates ?? []);

    const isAsleep = sleepers.some(({ app, phase }) => app === appName && phase === 'asleep');
    const stops = ({ id }: Assignment): boolean => assignments.every((one) => one.id !== id);
    if (isAsleep && this.#ready.filter(stops).some(({ id }) => this.#instances.get(id)?.isBusy)) this.#onSleepInUse();
  }

  /** Resolves with the status of the response. */
  async request(visit: Visit): Promise<number> {
    if (this.#rates.take(visit.client, 'GET', visit.url, performance.now()) !== undefined) return 429;

    const end = this.#clients.begin(appName);
    const status = await this.#forward(visit);
    end();

    const response = { headersSent: true, statusCode: status } as ServerResponse;
    if (this.#route !== undefined) this.#watch.count(this.#route, messageOf(visit), response);
    return status;
  }

  /** Resolves with undefined if no instance here has that release, or the route is closed. */
  async serve(visit: Visit, release: number): Promise<number | undefined> {
    const task = this.#ready.find((one) => one.release === release);
    if (task === undefined || this.#route?.isClosed) return undefined;

    const instance = this.#instances.get(task.id) ?? new InstanceModel(task);
    this.#instances.set(task.id, instance);

    const status = await instance.serve(visit, this.#route?.protection);
    if (status === 200 && visit.url === orderPath) await this.#init.shop?.serve(task);
    return status;
  }

  get #ready(): readonly Assignment[] {
    return this.#init.ready().filter(({ app, service }) => app === appName && service === 'web');
  }

  async #forward(visit: Visit): Promise<number> {
    const beganMs = performance.now();
    const mayWait = (): boolean =>
      performance.now() - beganMs < targetWaitMsMax || this.#clients.mustWait(appName, beganMs);

    for (; mayWait(); await pause(stepMs)) {
      const status = this.#clients.isHeld(appName) ? undefined : await this.#tryTarget(visit);
      if (status !== undefined) return status;
    }

    return 503;
  }

  async #tryTarget(visit: Visit): Promise<number | undefined> {
    const { machine, world } = this.#init;
    const own = { peer: machine.name, releases: this.#ready.map(({ release }) => release) };
    const all = [own, ...(this.#route?.others ?? [])].flatMap(({ peer, releases }) =>
      releases.map((release) => ({ peer, release })),
    );
    if (this.#route === undefined || this.#route.isClosed || all.length === 0) return undefined;

    const wanted = chooseRelease(messageOf(visit), this.#route, new Set(all.map(({ release }) => release))).release;
    const ofRelease = all.filter(({ release }) => release === wanted);
    const targets = ofRelease.length > 0 ? ofRelease : all;
    const { peer, release } = targets[Math.floor(Math.random() * targets.length)]!;

    const target = world.machines.find(({ name }) => name === peer)!;
    return machine.reaches(target) ? target.request(({ ingress }) => ingress.serve(visit, release)) : undefined;
  }

  /** The manager does not ask an absent peer about its clients. */
  #onSleepInUse(): void {
    const { machines, log } = this.#init.world;
    const wasAbsent = ({ absentUntilMs }: Machine): boolean => absentUntilMs > performance.now() - absenceEffectMs;

    if (!machines.some(wasAbsent)) log.violate('SLEEP-1: an instance falls asleep under a client');
  }
}

function messageOf({ url }: Visit): IncomingMessage {
  return { method: 'GET', url, headers: {} } as IncomingMessage;
}
