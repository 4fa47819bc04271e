import { mainUrlsOf } from '../../../apps/hosting/index.ts';
import { formatAddress, type Result, splitAddress } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { type AppReport, type SourceReport, webhookPathPrefix } from '../../../management/httpApi/index.ts';
import type { Root } from '../core/root.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { MaintenanceTerm, SystemPolicy } from '../records/index.ts';
import { type AppRuntime, AppStore } from '../runtime/index.ts';
import { ClientPlans } from './clientPlans.ts';
import { Forges } from './forges.ts';
import { plannerOf } from './plannerProcess.ts';
import { ProjectPlanner } from './projectPlanner.ts';
import { SourceAdmin } from './sourceAdmin.ts';
import { SourceLoop } from './sourceLoop.ts';
import { listSources } from './sourceReports.ts';
import { WebhookWakes } from './webhookWakes.ts';

export interface SourcesInit {
  readonly root: Root;
  readonly runtime: AppRuntime;
  readonly apps: HostedApps;
  readonly policy: SystemPolicy;
  readonly manager: MaintenanceTerm;
  readonly log: Log;
}

/** The deployments that peers plan themselves, as one peer serves them. */
export class Sources {
  readonly admin: SourceAdmin;
  readonly plans: ClientPlans;
  readonly #init: SourcesInit;
  readonly #store: AppStore;
  readonly #loop: SourceLoop;
  readonly #stop = new AbortController();

  constructor(init: SourcesInit) {
    const { root, runtime, apps, policy } = init;
    const { records } = root;
    const { seal, runner } = runtime;
    const planner = new ProjectPlanner({ apps, policy, seal, run: plannerOf(runtime) });
    const parts = { root, records, apps, planner, seal, forges: new Forges(seal) };

    this.#init = init;
    this.#store = new AppStore(records, async () => (await root.state()).view);
    this.admin = new SourceAdmin({ ...parts, webhookUrlsOf: (app) => this.#webhookUrlsOf(app) });
    this.plans = new ClientPlans({ ...parts, store: this.#store });
    this.#loop = new SourceLoop({ ...init, ...parts, stopping: this.#stop.signal, urlOf: (app) => this.#urlOf(app) });

    if (runner !== undefined) runner.webhookHost = new WebhookWakes(records, seal);
  }

  start(): void {
    void this.#loop.run();
  }

  stop(): void {
    this.#stop.abort();
  }

  list(): Promise<Result<readonly SourceReport[], string>> {
    return listSources(this.#init.root.records);
  }

  async #urlOf(name: string): Promise<string | undefined> {
    const { apps } = this.#init;
    const all = await apps.list();
    const app = all.ok ? all.value.find((one) => one.name === name) : undefined;
    if (app === undefined || !hasDomain(app)) return undefined;

    return mainUrlsOf(app, (await apps.certificates.list(true)) ?? [], false)[0];
  }

  /** Without a domain, the address of any server will do. */
  async #webhookUrlsOf(name: string): Promise<readonly string[]> {
    const path = webhookPathPrefix + name;
    const own = await this.#urlOf(name);
    if (own !== undefined) return [new URL(path, own).href];

    const { view } = await this.#init.root.state();
    const serving = (await this.#store.hosts())?.filter(({ ingress }) => ingress !== '') ?? [];

    return serving.flatMap(({ peer, ingress, publicAddresses }) => {
      const address = view?.peers.find((one) => one.name === peer && one.status === 'alive')?.address;
      if (address === undefined) return [];

      const host = publicAddresses?.given[0] ?? publicAddresses?.onInterfaces[0] ?? splitAddress(address).host;
      return new URL(`http://${formatAddress({ host, port: splitAddress(ingress).port })}${path}`).href;
    });
  }
}

function hasDomain({ services }: AppReport): boolean {
  return services.some(({ domains }) => domains.length > 0);
}
