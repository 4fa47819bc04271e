/** Services that talk run together. The *home* of an application is the peer with its primary data. */
import { type App, baseOf, releaseOf } from '../app.ts';
import { dataNameOf } from '../data/dataOrder.ts';
import type { Host, Placement } from '../instance.ts';
import type { MemoryLedger } from '../memory/ledger.ts';
import type { MemoryNeed } from '../memory/need.ts';
import { dataKindOf, isPublic, keeperOf, kindOf, type StoredService } from '../service/index.ts';

function servicesOf(app: App): readonly StoredService[] {
  return releaseOf(app, baseOf(app))?.services ?? [];
}

/**
 * Returns the peer of the data that gets most queries: a database, else the volume of an inner service, else any folder.
 * Undefined without data, and while two peers report it.
 */
export function homeOf(app: App, hosts: readonly Host[]): string | undefined {
  const rankOf = (service: StoredService): number =>
    dataKindOf(service) === 'database' ? 0 : 1 + Number(isPublic(service));
  const keepers = servicesOf(app).filter((service) => dataKindOf(service) !== undefined);

  for (const service of keepers.sort((a, b) => rankOf(a) - rankOf(b))) {
    const holders = primariesOf(app, service, hosts);
    if (holders.length > 0) return holders.length === 1 ? holders[0]!.peer : undefined;
  }

  return undefined;
}

/** Whether an application has a database whose primary no peer reports. */
export function hasUnplacedDatabase(app: App, hosts: readonly Host[]): boolean {
  return servicesOf(app).some((one) => dataKindOf(one) === 'database' && primariesOf(app, one, hosts).length === 0);
}

function primariesOf(app: App, service: StoredService, hosts: readonly Host[]): readonly Host[] {
  const name = dataNameOf(app.name, keeperOf(service));
  const isDatabase = dataKindOf(service) === 'database';

  return hosts.filter(({ databases, folders }) =>
    isDatabase ? databases?.includes(name) : folders?.[name] === 'primary',
  );
}

/** Before an application has data, or without any: returns the peer of its first single container or keeper of files. */
export function firstPeerOf(app: App, placed: readonly Placement[]): string | undefined {
  const isSingle = (one: StoredService): boolean =>
    one.keep !== undefined || (kindOf(one) === 'container' && one.instances.max === 1);
  const singles = servicesOf(app).filter(isSingle);

  return placed.find(({ service, isDone }) => !isDone && singles.some(({ name }) => name === service))?.peer;
}

/** Memory comes first. With a second reserve left, the peer has no reason to move the instance away again. */
export function hasAmpleMemory(host: Host, need: MemoryNeed, memory: MemoryLedger): boolean {
  return memory.spareOn(host) >= need.expectedBytes + (memory.accountOf(host)?.reserveBytes ?? 0);
}
