import { createServer } from 'node:net';
import { failure, type Result, success } from '../../../base/index.ts';
import { type App, type PublicPort, releaseOf } from '../../../hosting/index.ts';
import { isPublic, type StoredService, specOf } from '../../../hosting/service/index.ts';
import type { RunnerSettings } from '../../../runner/index.ts';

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
  const users = new Map<number, string>();
  const dropped = new Set<PublicPort>();

  for (const service of services) {
    const { name, publicPorts = [] } = service;
    const spec = specOf(service);

    for (const port of publicPorts) {
      const user = users.get(port.published) ?? (await userOf(port.published, situation));
      users.set(port.published, user ?? `the service ${name}`);
      if (user === undefined) continue;

      const isServed = isPublic(service) && spec.kind === 'container' && spec.container.port === port.target;
      if (!isServed)
        return failure(`${name} cannot have port ${port.published}, because ${user} has it. Publish another one`);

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

async function userOf(port: number, { app, apps, ingress }: PortSituation): Promise<string | undefined> {
  if (ingress.some((one) => one.port === port)) return 'the ingress';

  const owner = apps.find((one) => portsOf(one).includes(port))?.name;
  if (owner !== undefined) return owner === app ? undefined : `the application ${owner}`;

  for (const { host } of ingress) if (await isInUse(host, port)) return 'another program on this machine';
  return undefined;
}

function portsOf(app: App): readonly number[] {
  const services = [app.live, app.rollout?.to ?? app.live].flatMap((number) => releaseOf(app, number)?.services ?? []);
  return services.flatMap(({ publicPorts = [] }) => publicPorts.map(({ published }) => published));
}

function isInUse(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer((client) => client.destroy());
    probe.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE'));
    probe.listen(port, host, () => probe.close(() => resolve(false)));
  });
}
