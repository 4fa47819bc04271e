import { createServer, type Server } from 'node:net';
import { listen, tcpOptions } from '../../links/index.ts';
import type { Machine, NetworkPass } from '../../machine/index.ts';
import { frontRedis } from '../../postgres/index.ts';
import type { WorkloadInit, WorkloadTask } from '../../workload/index.ts';

/** The local ports that a process may use. `stores` replaces those of its task. */
export interface LocalAccess extends NetworkPass, Pick<WorkloadTask, 'stores'> {}

/**
 * Opens the ports of its services to a task. `port`: the one that it is to listen on. Throws if the task is offline, and
 * the machine cannot enforce that.
 *
 * JAIL-4, UPDATE-1: the port of all stores may need no password, and a secret may have the address of another store. Then
 * each store of the task gets a port of its own, which leads to no other keys.
 */
export async function openLocalAccess(
  { confinement }: Machine,
  task: WorkloadTask,
  { services, port }: Pick<WorkloadInit, 'services'> & { readonly port: number | undefined },
): Promise<LocalAccess> {
  const relays: Server[] = [];
  const close = (): void => {
    for (const relay of relays) relay.close();
  };

  try {
    const stores = { ...task.stores };
    if (task.isOffline || confinement.closesStorePortTo(task))
      for (const [service, url] of Object.entries(stores)) stores[service] = await relayed(url, relays);

    const ports = [...services.values(), ...Object.values(stores)].map((url) => Number(new URL(url).port));
    const pass = task.isOffline
      ? await confinement.takeOffline(task, [...ports, ...(port === undefined ? [] : [port])])
      : await confinement.admit(task, ports);

    const end = (): void => {
      close();
      pass.end();
    };
    return { ...pass, stores, end };
  } catch (error) {
    close();
    throw error;
  }
}

/** Adds a relay to a URL, and returns the URL that leads through it. */
async function relayed(text: string, relays: Server[]): Promise<string> {
  const store = new URL(text);
  const relay = createServer(tcpOptions, (client) => void frontRedis(client, store));
  relays.push(relay);

  const url = new URL(text);
  url.host = await listen(relay, '127.0.0.1', 0);
  return url.href;
}
