import {
  commonBuildOf,
  type Database,
  type DataPeerReport,
  majorProblemOf,
  missingExtensions,
  roomBytesMin,
} from '../../../apps/hosting/index.ts';
import type { StoredService } from '../../../apps/hosting/service/index.ts';

/** Returns why the peers cannot meet the options of a service; undefined if they can. `database`: its existing one. */
export function optionsProblem(
  { name, postgres = {} }: StoredService,
  database: Database | undefined,
  hosts: readonly DataPeerReport[],
  mayUpgrade?: boolean,
): string | undefined {
  const { version, extensions } = postgres;
  if (database?.hasImage)
    return `the database ${name} needs the image that it began with. Give this service another name`;

  const isChanged = database !== undefined && version !== undefined && version !== database.major;
  const refusal = isChanged
    ? (majorProblemOf({ service: name, from: database.major, to: version }, mayUpgrade) ??
      lackOf(database, version, hosts))
    : undefined;
  if (refusal !== undefined) return refusal;
  if (database === undefined && commonBuildOf(hosts, postgres) !== undefined) return undefined;

  const major = isChanged ? version : (database?.major ?? commonBuildOf(hosts, { version })?.major);
  if (major === undefined)
    return `no peer with 1 GB of free disk space has PostgreSQL ${version}. Install postgresql-${version}`;

  // Each copy may become the primary.
  const holders = hosts.filter(
    ({ peer, majors }) => majors.includes(major) && (database?.copies.includes(peer) ?? true),
  );
  const [missing] = holders.flatMap((host) => missingExtensions(host, major, extensions));
  if (missing === undefined) return undefined;

  const peers = holders.filter((host) => missingExtensions(host, major, [missing]).length > 0).map(({ peer }) => peer);
  const packageName = missing === 'vector' ? `postgresql-${major}-pgvector` : 'postgresql-contrib';
  return `the extension ${missing} for PostgreSQL ${major} is missing on ${peers.join(', ')}. Install ${packageName} there`;
}

/** Each copy needs the programs of a new version. */
function lackOf({ copies }: Database, major: number, hosts: readonly DataPeerReport[]): string | undefined {
  const lacking = copies.filter((peer) => !hosts.some((host) => host.peer === peer && host.majors.includes(major)));

  return lacking.length === 0
    ? undefined
    : `PostgreSQL ${major} is missing on ${lacking.join(', ')}. Install postgresql-${major} there, as selfman machine add --postgres ${major} --pgdg does`;
}

/** Like `optionsProblem`, for a database whose programs come from an image. */
export function imageProblem(
  { name, postgres }: StoredService,
  database: Database | undefined,
  hosts: readonly DataPeerReport[],
): string | undefined {
  if (database === undefined) {
    const roomy = hosts.filter(({ freeBytes }) => freeBytes > roomBytesMin);
    return commonBuildOf(roomy, postgres) ? undefined : `no peer that can run ${name} has 1 GB of free disk space`;
  }

  const { architecture } = commonBuildOf(hosts, postgres) ?? database;
  if (architecture === database.architecture) return undefined;

  return `${name} has its data on ${database.architecture}, and its image is for ${architecture}. Set its platform`;
}
