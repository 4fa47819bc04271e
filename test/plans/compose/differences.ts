import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expand, type Mount } from '../../../src/apps/hosting/index.ts';
import type { StoredService } from '../../../src/apps/hosting/service/index.ts';
import type { DeployedApp } from '../../../src/cli/project/appFolder.ts';

/** A service in the output of `docker-compose config`. */
export interface ReferenceService {
  readonly image?: string;
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly healthcheck?: { readonly test?: readonly string[]; readonly disable?: boolean };
  readonly ports?: readonly ReferencePort[];
  readonly volumes?: readonly ReferenceVolume[];
  readonly volumes_from?: readonly string[];
}

interface ReferencePort {
  readonly target: number;
  readonly published?: string;
  readonly protocol?: string;
}

interface ReferenceVolume {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
}

type Pair = readonly [ours: unknown, theirs: unknown];

/** Compares a plan with the services of Docker Compose. A port or a mount may be missing only if a note names it. */
export function differencesOf(
  app: DeployedApp,
  reference: Readonly<Record<string, ReferenceService>>,
): readonly string[] {
  const { services } = app.file;
  const expected = Object.entries(reference).filter(
    ([name]) => !hasNote(app, `${name} is left out: it has no replicas`),
  );
  if (services.length !== expected.length) return [`${services.length} services instead of ${expected.length}`];

  return expected.flatMap(([name, theirs]) => {
    const ours = services.find((one) => one.name === name) ?? services.find((one) => one.aliases?.includes(name))!;
    const pairs = {
      ...textPairs(app, ours, theirs),
      ports: portPair(app, ours, theirs),
      'UDP ports': udpPortPair(app, ours, theirs),
      volumes: volumePair(app, ours, theirs),
    };

    return Object.entries(pairs)
      .filter(([, [a, b]]) => !isDeepStrictEqual(a, b))
      .map(([key, [a, b]]) => `${name}, ${key}: ${JSON.stringify(a)} instead of ${JSON.stringify(b)}`);
  });
}

function hasNote({ notes }: DeployedApp, text: string): boolean {
  return notes.some((note) => note.includes(text));
}

function textPairs({ values }: DeployedApp, ours: StoredService, theirs: ReferenceService): Record<string, Pair> {
  const { source, command, entrypoint, check } = ours.container!;
  const expanded = (template: string): string => {
    const text = expand(template, (name) => values[name]);
    return text.ok ? text.value : text.error;
  };
  const plain = (text: string): string => text.replaceAll('$$', '$');

  const variables = Object.keys({ ...ours.environment, ...theirs.environment }).map((name) => {
    const own = ours.environment[name];
    const other = theirs.environment?.[name] ?? undefined;
    return [`variable ${name}`, [own && expanded(own), other && plain(other)]];
  });

  return {
    ...Object.fromEntries(variables),
    ...(source.kind === 'registry' && { image: [source.reference, theirs.image] }),
    command: [command?.map(expanded), theirs.command?.map(plain)],
    entrypoint: [entrypoint?.map(expanded), theirs.entrypoint?.map(plain)],
    healthcheck: [
      check?.test?.map(expanded),
      theirs.healthcheck?.disable ? ['NONE'] : theirs.healthcheck?.test?.map(plain),
    ],
  };
}

function portPair(app: DeployedApp, { publicPorts = [] }: StoredService, { ports = [] }: ReferenceService): Pair {
  const ours = publicPorts.map(({ published, target }) => `${published}:${target}`);
  const theirs = ports
    .filter(({ protocol }) => protocol !== 'udp')
    .map(({ published = '', target }) => `${Number.parseInt(published, 10) || target}:${target}`);

  return [ours.sort(), [...new Set(theirs)].filter((port) => ours.includes(port) || !hasNote(app, `"${port}"`)).sort()];
}

function udpPortPair(app: DeployedApp, { container }: StoredService, { ports = [] }: ReferenceService): Pair {
  const textOf = ({ published, target }: { published?: number | string | undefined; target: number }): string[] =>
    published ? [`${published}:${target}`] : [];

  const ours = (container!.udpPorts ?? []).flatMap(textOf);
  const expected = ports.filter(
    ({ protocol, published }) => protocol === 'udp' && !hasNote(app, `port ${published}/udp is not published`),
  );

  return [ours.sort(), [...new Set(expected.flatMap(textOf))].sort()];
}

function volumePair(
  app: DeployedApp,
  { container }: StoredService,
  { volumes = [], volumes_from }: ReferenceService,
): Pair {
  const { mounts } = container!;
  const unexpected = mounts.filter(
    (mount) => mount.kind === 'volume' && !volumes_from && !volumes.some((one) => isSame(mount, one, app)),
  );
  const missing = volumes.filter(
    (one) => !mounts.some((mount) => isSame(mount, one, app)) && !hasNote(app, `${one.source} of the host`),
  );

  return [unexpected, missing];
}

function isSame(
  mount: Mount,
  { type, source, target, read_only = false }: ReferenceVolume,
  { folder }: DeployedApp,
): boolean {
  if (mount.target !== posix.resolve('/', target)) return false;
  if (mount.kind === 'tmpfs') return type === 'tmpfs';
  if (mount.kind === 'text') return type === 'bind';
  if (mount.isReadOnly !== read_only) return false;
  if (type === 'volume') return mount.kind === 'volume' && mount.name === (source ?? mount.name);

  const path = posix.relative(folder, source!) || '.';
  return mount.deployed
    ? mount.deployed.path === path
    : 'name' in mount && mount.name.includes(path.replaceAll('/', '.'));
}
