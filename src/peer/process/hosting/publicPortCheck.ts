import { createSocket } from 'node:dgram';
import type { EventEmitter } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import { type App, type PublicPort, releaseOf } from '../../../apps/hosting/index.ts';
import {
  isPublic,
  nameOfPort,
  publicPortsOf,
  type StoredService,
  specOf,
} from '../../../apps/hosting/service/index.ts';
import type { RunnerSettings } from '../../../apps/runner/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';

interface PortSituation {
  readonly app: string;
  readonly apps: readonly App[];
  readonly ingress: RunnerSettings['ingress'];
  note(line: string): Promise<void>;
}

/**
 * Fails if a public port is taken. Returns the services without the taken ports that only lead to their HTTP port, which
 * the ingress serves anyway.
 */
export async function withFreePorts(
  services: readonly StoredService[],
  situation: PortSituation,
): Promise<Result<readonly StoredService[], string>> {
  const users = new Map<string, string>();
  const dropped = new Set<PublicPort>();

  for (const service of services) {
    const { name } = service;
    const spec = specOf(service);

    for (const port of publicPortsOf(service)) {
      const user = users.get(nameOfPort(port)) ?? (await userOf(port, situation));
      users.set(nameOfPort(port), user ?? `the service ${name}`);
      if (user === undefined) continue;

      const isServed =
        isPublic(service) &&
        spec.kind === 'container' &&
        [spec.container.port, spec.container.tlsPort].includes(port.target);
      if (!isServed || port.protocol === 'udp')
        return failure(`${name} cannot have port ${nameOfPort(port)}, because ${user} has it. Publish another one`);

      dropped.add(port);
      await situation.note(`${name} is reached by its host name only, because ${user} has port ${port.published}`);
    }
  }

  return success(
    services.map((one) =>
      one.publicPorts ? { ...one, publicPorts: one.publicPorts.filter((port) => !dropped.has(port)) } : one,
    ),
  );
}

async function userOf(port: PublicPort, { app, apps, ingress }: PortSituation): Promise<string | undefined> {
  if (port.protocol !== 'udp' && ingress.some((one) => one.port === port.published)) return 'the ingress';

  const owner = apps.find((one) => portsOf(one).includes(nameOfPort(port)))?.name;
  if (owner !== undefined) return owner === app ? undefined : `the application ${owner}`;

  for (const { host } of ingress) if (await isInUse(host, port)) return 'another program on this machine';
  return undefined;
}

/** Returns which other application has a public port of one that comes back. */
export function takenPortProblem(app: App, all: readonly App[]): string | undefined {
  for (const port of portsOf(app)) {
    const owner = all.find((one) => one.name !== app.name && portsOf(one).includes(port));
    if (owner !== undefined) return `the application ${owner.name} has the port ${port} now`;
  }

  return undefined;
}

function portsOf(app: App): readonly string[] {
  const services = [app.live, app.rollout?.to ?? app.live].flatMap((number) => releaseOf(app, number)?.services ?? []);
  return services.flatMap(publicPortsOf).map(nameOfPort);
}

function isInUse(host: string, { published, protocol }: PublicPort): Promise<boolean> {
  return new Promise((resolve) => {
    const probe: EventEmitter & { close(done: () => void): unknown } =
      protocol === 'udp'
        ? createSocket(isIPv6(host) ? 'udp6' : 'udp4').bind(published, host)
        : createServer((client) => client.destroy()).listen(published, host);

    probe.once('error', ({ code }: NodeJS.ErrnoException) => probe.close(() => resolve(code === 'EADDRINUSE')));
    probe.once('listening', () => probe.close(() => resolve(false)));
  });
}
