import { setTimeout as pause } from 'node:timers/promises';
import { refusalIn, runningPeer } from '../../httpApi/client/index.ts';
import { atParameter, type StatusReport } from '../../httpApi/index.ts';
import { deployKeyIn } from '../apps/deployKey.ts';
import { Exit } from '../exit.ts';
import { candidates, fetchFirst, fetchJson, fetchText, type PeerFlags } from '../httpClient.ts';
import { progressPollMs } from './limits.ts';

/** Drains a peer and waits until it can be switched off, or undoes that. */
export async function drain(name: string, flags: PeerFlags & { readonly undo?: boolean }): Promise<void> {
  const query = new URLSearchParams({ [atParameter]: name });
  const key = deployKeyIn(flags.data);
  if (flags.undo) {
    const response = await fetchText(`/drain/undo?${query}`, flags, 'POST', undefined, key);
    return console.log((await response.text()).trim());
  }

  const status = await fetchJson<StatusReport>('/status', flags);
  if (runningPeer(status, name) === undefined && status.peers.some((peer) => peer.name === name))
    throw new Exit(1, `Peer ${name} does not answer, so it cannot hand over its work. See selfman status.`);

  const urls = candidates(flags.http, flags.data);
  const stopProgress = printProgress(urls, `/drain?${query}`);

  let response: Response | undefined;
  do {
    if (response !== undefined) await Promise.all([response.text(), pause(progressPollMs / 4)]);
    response = await fetchFirst(urls, `/drain?${query}`, 'POST', undefined, key);
  } while (response?.status === 503);
  stopProgress();

  if (response === undefined) throw new Exit(3, `Do not switch off peer ${name}: no peer answers. Run this again.`);
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  console.log((await response.text()).trim());
  const neighbours = neighboursOf(name, status);
  if (neighbours.length > 0) console.log(`Its machine also runs peers that are not drained: ${neighbours.join(', ')}.`);
}

/** Returns the function that ends the output. */
function printProgress(urls: readonly string[], path: string): () => void {
  const printed = new Set<string>();
  let isOver = false;

  const timer = setInterval(async () => {
    // The request of the drain itself reports failures.
    const report = await (await fetchFirst(urls, path))?.json().catch(() => undefined);
    const { obstacle } = (report ?? {}) as { readonly obstacle?: string };
    if (obstacle === undefined || printed.has(obstacle) || isOver) return;

    printed.add(obstacle);
    console.error(`Waiting: ${obstacle}.`);
  }, progressPollMs).unref();

  return () => {
    isOver = true;
    clearInterval(timer);
  };
}

function neighboursOf(name: string, status: StatusReport): readonly string[] {
  const { zone, host, program } = runningPeer(status, name) ?? {};

  return status.peers
    .filter((peer) => peer.status === 'alive' && !peer.isWithoutData)
    .filter((peer) => peer.zone === zone && peer.host === host && peer.program !== program)
    .map((peer) => peer.name);
}
