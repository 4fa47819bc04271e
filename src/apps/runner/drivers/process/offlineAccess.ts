import { createServer, type Server } from 'node:net';
import { splitAddress } from '../../../../foundation/base/index.ts';
import { listen, splice, tcpOptions } from '../../links/index.ts';
import { connectTo, type Machine, type OfflinePass } from '../../machine/index.ts';
import type { WorkloadInit, WorkloadTask } from '../../workload/index.ts';

/** What an offline process may reach. `stores` replaces those of its task. */
export interface OfflineAccess extends OfflinePass, Pick<WorkloadTask, 'stores'> {}

/**
 * UPDATE-1: all stores share one port, and a secret may have the address of another one. So the stores of the task get
 * ports of their own. `port`: the one that it is to listen on. Throws if the machine cannot keep it offline.
 */
export async function openOfflineAccess(
  machine: Machine,
  task: WorkloadTask,
  { services, port }: Pick<WorkloadInit, 'services'> & { readonly port: number | undefined },
): Promise<OfflineAccess> {
  const relays: Server[] = [];
  const close = (): void => {
    for (const relay of relays) relay.close();
  };

  try {
    const stores: Record<string, string> = {};
    for (const [service, url] of Object.entries(task.stores)) stores[service] = await relayed(url, relays);

    const ports = [...services.values(), ...Object.values(stores)].map((url) => Number(new URL(url).port));
    const pass = await machine.confinement.takeOffline(task, [...ports, ...(port === undefined ? [] : [port])]);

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
  const url = new URL(text);
  const { host, port } = splitAddress(url.host);
  const relay = createServer(tcpOptions, (client) => void splice(client, connectTo(host, port)));
  relays.push(relay);

  url.host = await listen(relay, '127.0.0.1', 0);
  return url.href;
}
