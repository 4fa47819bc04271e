import {
  commonBuildOf,
  type Database,
  type DataPeerReport,
  missingExtensions,
  roomBytesMin,
} from '../../../apps/hosting/index.ts';
import type { StoredService } from '../../../apps/hosting/service/index.ts';

/** Returns why the peers cannot meet the options of a service; undefined if they can. `database`: its existing one. */
export function optionsProblem(
  { name, postgres = {} }: StoredService,
  database: Database | undefined,
  hosts: readonly DataPeerReport[],
): string | undefined {
  const { version, extensions } = postgres;
  if (database?.hasImage)
    return `the database ${name} needs the image that it began with. Give this service another name`;
  if (database !== undefined && version !== undefined && version !== database.major)
    return `${name} has PostgreSQL ${database.major}, and a database keeps its version. Write version: ${database.major}. To change to ${version}, add a second service and copy the data, as docs/operate/databases.md shows`;
  if (database === undefined && commonBuildOf(hosts, postgres) !== undefined) return undefined;

  const major = database?.major ?? commonBuildOf(hosts, { version })?.major;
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
