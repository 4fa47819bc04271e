/** PG-17: the records after a container of PostgreSQL has become a managed database. */
import { type App, type Release, releaseOf } from '../app.ts';
import { type Database, type KeptFiles, noPeer } from '../data/dataRecords.ts';
import { withNewLineage } from '../data/failoverRules.ts';
import { keeperOf, kindOf, type PinnedImage, type StoredService } from '../service/index.ts';
import { withImageDatabase } from './imageDatabase.ts';

export interface DatabaseConversion {
  /** The container of the live release. */
  readonly service: StoredService;
  /** Its image, after the trial. */
  readonly image: PinnedImage;
  /** Whether the settings of that service in another release allow a managed database. */
  isManageable(service: StoredService, release: Release): boolean;
}

/** Changes all kept releases, because a rollback must not start a server on the former files. */
export function withConvertedDatabase(app: App, conversion: DatabaseConversion): App {
  const releases = app.releases.flatMap((release) => convertedRelease(release, conversion) ?? []);
  if (app.rollout === null || releaseOf({ releases }, app.rollout.to) !== undefined) return { ...app, releases };

  // The last rollout has failed, and its release is gone.
  return { ...app, releases, rollout: { ...app.rollout, to: app.live, phase: 'live', reason: '' } };
}

/** Returns a service that was converted between two states of its application. Older plans lead to its former files. */
export function convertedSince(before: App, after: App): string | undefined {
  const containers = releaseOf(before, before.live)?.services.filter((one) => kindOf(one) === 'container') ?? [];
  const databases = releaseOf(after, after.live)?.services.filter((one) => kindOf(one) === 'postgres') ?? [];

  return containers.find(({ name }) => databases.some((one) => one.name === name))?.name;
}

/** Returns undefined if the release cannot run without the former files. */
function convertedRelease(release: Release, { service, image, isManageable }: DatabaseConversion): Release | undefined {
  const { name } = service;
  const own = release.services.find((one) => one.name === name);
  const users = release.services.filter((one) => one.keep !== undefined && keeperOf(one) === keeperOf(service));
  if (own === undefined) return users.length === 0 ? release : undefined;
  if (kindOf(own) !== 'container' || !users.includes(own) || !isManageable(own, release)) return undefined;

  const container = { ...own.container!, source: service.container!.source };
  const withoutFolder = { ...own, container, keep: undefined, keeper: undefined };
  const services = release.services.map((one) => (one === own ? withoutFolder : one));

  return { ...release, services: withImageDatabase(services, name, image) };
}

/** Returns the record of the database. Its primary has the files already, so no other peer may create an empty one. */
export function convertedRecord(
  { primary, copies }: KeptFiles,
  { name, id, lineage, major, architecture }: Pick<Database, 'name' | 'id' | 'lineage' | 'major' | 'architecture'>,
): Database {
  return {
    kind: 'database',
    ...withNewLineage({ name, id, term: 1, primary, copies }, lineage),
    origin: '',
    major,
    architecture,
    hasImage: true,
    isConverted: true,
    archiver: noPeer,
  };
}
