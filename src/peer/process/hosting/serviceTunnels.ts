import { randomUUID } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { asUsed, entryOf, expand, type Release, releaseOf } from '../../../apps/hosting/index.ts';
import { isImageDatabase, kindOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { dialLocalPort } from '../../../apps/runner/index.ts';
import { failure, type Result, splitAddress, success } from '../../../foundation/base/index.ts';
import type { TunnelReport } from '../../../management/httpApi/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { AppRuntime, AppStore } from '../runtime/index.ts';

export interface TunnelRequest {
  readonly app: string;
  readonly service: string;
  /** Missing: the usual one of the service. */
  readonly port: number | undefined;
}

export interface Tunnel {
  readonly report: TunnelReport;
  /** The socket closes if the service does not accept it in time. */
  connect(): Socket;
}

const usualPorts: Readonly<Record<string, number>> = { postgres: 5432, redis: 6379 };

/** The ways from this peer to the services of applications, for operators. */
export class ServiceTunnels {
  readonly #store: AppStore;
  readonly #runtime: AppRuntime;

  constructor(store: AppStore, runtime: AppRuntime) {
    this.#store = store;
    this.#runtime = runtime;
  }

  async open(request: TunnelRequest, left: AbortSignal): Promise<Result<Tunnel, string>> {
    const { app: name, service: serviceName, port } = request;
    const apps = await this.#store.apps();
    if (apps === undefined) return failure(unreachable);

    const app = apps.find((one) => one.name === name);
    if (app === undefined) return failure(`there is no application ${name}. selfman apps lists them`);

    const release = releaseOf(app, app.live || (app.rollout?.to ?? 0));
    const service = release?.services.find((one) => one.name === serviceName);
    if (release === undefined || service === undefined)
      return failure(`${name} has no service ${serviceName}. selfman apps ${name} lists them`);

    const kind = kindOf(service);
    if (kind === 'container') return this.#toContainer(request, service, left);
    if (port !== undefined && port !== usualPorts[kind])
      return failure(`${serviceName} has one port, which the system chooses. Leave out the number`);

    return kind === 'redis' ? this.#toStore(request) : this.#throughRunner(name, service, { release, left });
  }

  async #toContainer({ app, port }: TunnelRequest, service: StoredService, left: AbortSignal) {
    const hosts = (await this.#store.hosts()) ?? [];
    const own = hosts
      .flatMap(({ instances }) => instances)
      .filter((one) => one.app === app && one.service === service.name);
    const open = [...new Set(own.flatMap(({ ports = [] }) => ports))].sort((a, b) => a - b);

    const chosen = port ?? service.container!.port ?? (open.length === 1 ? open[0] : undefined);
    const listening = open.length === 0 ? 'listens at no port now' : `listens at ${open.join(', ')}`;
    if (chosen === undefined) return failure(`${service.name} ${listening}. Name the port`);
    if (open.length > 0 && !open.includes(chosen))
      return failure(`${service.name} ${listening}, not at ${chosen}. A port at its own 127.0.0.1 cannot be reached`);

    return this.#throughRunner(app, service, { port: chosen, left });
  }

  #toStore({ app, service }: TunnelRequest): Result<Tunnel, string> {
    const url = this.#runtime.storeUrl(app, service);
    if (url === undefined) return failure('this peer is still starting: try again');

    const address = { ...splitAddress(new URL(url).host), allowHalfOpen: true, noDelay: true };
    return success({ report: reportOf(url), connect: () => connect(address) });
  }

  async #throughRunner(
    app: string,
    service: StoredService,
    { port, release, left }: { readonly port?: number; readonly release?: Release; readonly left: AbortSignal },
  ): Promise<Result<Tunnel, string>> {
    const { runner } = this.#runtime;
    if (runner === undefined) return failure('this peer runs no applications: ask another one');

    const target = { app, used: asUsed(service), port };
    const entry = await runner.runJob({ kind: 'tunnel', id: randomUUID(), target }, () => undefined, left);
    if (!entry.ok) return entry;

    const { address, url } = entry.value;
    const isHttp = service.path !== '' && port === service.container?.port;
    const ofContainer = { scheme: isHttp ? 'http' : 'tcp', port };
    const report = isImageDatabase(service) ? this.#loginTo(service, release!) : url ? reportOf(url) : ofContainer;

    return success({ report, connect: () => dialLocalPort(address, target) });
  }

  /** A database from an image has the role that the variables of its container name. */
  #loginTo({ environment, references, secrets, container }: StoredService, release: Release): TunnelReport {
    const { seal } = this.#runtime;
    const secretOf = (name: string): string | undefined => {
      const sealed = entryOf(release.secrets, name);
      return sealed && seal.canOpen(sealed) ? seal.open(sealed) : undefined;
    };

    const filled = (text: string | undefined): string | undefined => {
      if (text === undefined || references === undefined) return text;

      const expanded = expand(text, secretOf);
      return expanded.ok ? expanded.value : undefined;
    };

    const given = (name: string): string | undefined =>
      secrets.includes(name) ? secretOf(name) : filled(entryOf(environment, name));

    const variable = (name: string): string | undefined => {
      const file = container?.mounts.find(({ target }) => target === given(`${name}_FILE`));
      return file?.kind === 'text' ? filled(file.text)?.replace(/\n+$/, '') : given(name);
    };

    const user = variable('POSTGRES_USER') || 'postgres';
    return {
      scheme: 'postgres',
      user,
      password: variable('POSTGRES_PASSWORD'),
      database: variable('POSTGRES_DB') || user,
    };
  }
}

function reportOf(url: string): TunnelReport {
  const { protocol, username, password, pathname } = new URL(url);
  const [user, database] = [username, pathname.slice(1)].map((part) => decodeURIComponent(part) || undefined);

  return { scheme: protocol.slice(0, -1), user, password: password || undefined, database };
}
