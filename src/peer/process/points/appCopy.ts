/** The new application that a restore under another name creates. */
import {
  type App,
  appsMax,
  type Container,
  newApp,
  operatorStop,
  type Release,
  releaseOf,
  releasesWithOtherServers,
  withRelease,
  withStop,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { storesWithKeys } from '../records/index.ts';
import { readAppState } from '../workflows/index.ts';

/** It has no domains and ports, which belong to the original. It stays stopped, because it has the secrets of that. */
export function copyOf(original: App, name: string, number: number, by: string): App {
  const release = releaseOf(original, number)!;
  const releases = releasesWithOtherServers(original, release).map((one, i) => ({
    ...privateContentOf(one),
    number: i + 1,
    atMs: one.atMs,
    wasLive: false,
  }));
  const content = { ...privateContentOf(release), isPrepared: true };
  const secrets = Object.fromEntries(
    Object.entries(release.secrets).filter(([secret]) => Object.hasOwn(original.secrets, secret)),
  );

  const empty: App = {
    ...newApp(name),
    releases,
    secrets,
    dataFrom: original.name,
    awaitsData: true,
    areJobsHeld: true,
  };
  const stop = { owner: operatorStop, by, atMs: Date.now(), reason: `it has the secrets of ${original.name}` };
  return withStop(withRelease(empty, content, Date.now(), { by, cause: 'copy' }), stop);
}

function privateContentOf({ number: _number, atMs: _at, wasLive: _was, remembered: _options, ...release }: Release) {
  const services = release.services.map(
    ({ publicPorts: _ports, unchangedSince: _since, layerSince: _layer, ...service }) => ({
      ...service,
      domains: [],
      extraAddresses: undefined,
      container: service.container && withoutPublishedPorts(service.container),
    }),
  );
  const access = { inheritedNames: undefined, hasExplicitAccess: true } as const;

  return { ...release, services, changedSecrets: undefined, ...access };
}

function withoutPublishedPorts(container: Container): Container {
  return { ...container, udpPorts: container.udpPorts?.map(({ target }) => ({ target })) };
}

export function addCopy(root: Root, copy: App): Promise<Result<undefined, string>> {
  return withFreeName(root, copy.name, (tx) => tx.put(systemRecords.apps.at(copy.name), copy));
}

/** Fails as `addCopy` would. */
export function checkCopyName(root: Root, name: string): Promise<Result<undefined, string>> {
  return withFreeName(root, name, () => undefined);
}

async function withFreeName(
  root: Root,
  name: string,
  write: (tx: RecordTransaction) => void,
): Promise<Result<undefined, string>> {
  const stores = await storesWithKeys(root, name);
  if (!stores.ok) return stores;

  const done = await root.records.transact(async (tx) => {
    const [{ app, sets }, all] = await Promise.all([readAppState(tx, name), tx.list(systemRecords.apps)]);
    if (app !== undefined || sets.length + stores.value.length > 0)
      return failure(`${name} or its data exists. Choose another name`);
    if (all.size >= appsMax) return failure(`a system has at most ${appsMax} applications`);

    write(tx);
    return success(undefined);
  });

  return done.ok ? done.value : done;
}
