/** Models the status report, and the HTTP requests that peers send to each other. */
import { setTimeout as pause } from 'node:timers/promises';
import { AssertionError, parse } from '../../../foundation/base/index.ts';
import { featureLevel } from '../../../foundation/membership/index.ts';
import type { PeerFetch } from '../../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import { backupStream } from '../../../peer/process/backups/index.ts';
import { logProgress } from '../../../store/state/index.ts';
import { connectMsMax, latencyMsMax } from '../limits.ts';
import type { Machine, Surroundings } from '../machine.ts';
import type { SimulatedPeer } from './simulatedPeer.ts';

type Content = AsyncIterable<Uint8Array> | Uint8Array | object | undefined;

const keyCell = '1';
const recordCell = '2';

/** It has only the fields that backups, drains and upgrades read. Both cells have the same leader. */
export function statusOf(machine: Machine, { consensus }: Surroundings): StatusReport {
  const view = consensus.viewOf(machine);
  const peers = view.peers.map((peer) => ({ ...peer, http: peer.name }));
  const alive = peers.filter(({ status }) => status === 'alive');

  const cellOf = (cell: string) => ({
    cell,
    leader: consensus.leaderKnownTo(machine)?.name ?? '',
    members: peers.map(({ name }) => name),
    learners: [],
    repairs: [],
    survivesFailuresNow: alive.length - Math.ceil(peers.length / 2),
  });

  const self = peers.find(({ name }) => name === machine.name);
  const cells = { cells: [cellOf(keyCell)], reservedCell: cellOf(recordCell) };
  return { systemId: view.systemId, featureLevel, self, peers, ...cells } as unknown as StatusReport;
}

export function peerFetchOf(from: Machine, world: Surroundings): PeerFetch {
  return async ({ name }, path, { signal, body }) => {
    const to = world.machines.find((machine) => machine.name === name)!;

    await pause(from.reaches(to) ? Math.random() * latencyMsMax : connectMsMax, undefined, { signal });
    if (!from.reaches(to)) throw new Error('fetch failed');

    const url = new URL(path, 'http://peer');
    const served = await to.request(async (peer) => ({ content: await serve({ to, peer, world }, url, body) }));
    if (served === undefined) throw new Error('fetch failed');

    return responseOf(served.content);
  };
}

interface Server {
  readonly to: Machine;
  readonly peer: SimulatedPeer;
  readonly world: Surroundings;
}

/** Returns undefined for a refusal. */
async function serve({ to, peer, world }: Server, url: URL, body: Uint8Array | undefined): Promise<Content> {
  const [, route, hash] = url.pathname.split('/');

  switch (route) {
    case 'status':
      return statusOf(to, world);
    case 'apps':
      return [];
    case 'upgrade':
      return hash === undefined ? { canUpgrade: true } : peer.maintenance.packages.read(hash);
    case 'backup-changes': {
      const ranges = parse(logProgress, body!);
      return ranges.ok ? peer.backups.changesAfter(ranges.value) : undefined;
    }
    case 'local-stores':
      return serveLocalStores(peer, url).catch(() => undefined);
    case 'backup': {
      const cell = url.searchParams.get('cell')!;
      const isLeader = world.consensus.isAvailable && world.consensus.believesToLead(to);
      const store = cell === keyCell ? world.keys : world.records;

      return isLeader ? backupStream(store.pin(cell), url.searchParams.has('base')) : undefined;
    }
    default:
      throw new AssertionError(`a simulated peer has no route ${url.pathname}`);
  }
}

async function serveLocalStores({ backups: { localStores } }: SimulatedPeer, url: URL): Promise<Content> {
  if (url.pathname.endsWith('/save')) return localStores.saveHere().then(() => []);

  const { store = '', at, version } = Object.fromEntries(url.searchParams);
  const sent = new AbortController();
  try {
    const keys = await localStores.keysHere({ store, atMs: Number(at), version: Number(version) }, sent.signal);
    return await Array.fromAsync(keys);
  } finally {
    sent.abort();
  }
}

/** The bodies of a real `Response` arrive in real time. */
function responseOf(content: Content): Response {
  const ok = content !== undefined;

  return {
    ok,
    status: ok ? 200 : 503,
    headers: new Headers(),
    body: content,
    json: async () => content,
    text: async () => (ok ? JSON.stringify(content) : 'This peer cannot serve that.'),
    arrayBuffer: async () => content ?? [],
  } as unknown as Response;
}
