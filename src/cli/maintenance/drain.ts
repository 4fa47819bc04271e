import { setTimeout as pause } from 'node:timers/promises';
import { refusalIn, runningPeer } from '../../management/httpApi/client/index.ts';
import { atParameter, type StatusReport } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { candidates, fetchFirst, fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { progressPollMs, unreachableMsMax } from './limits.ts';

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
  const response = await untilDecided(urls, `/drain?${query}`, key).finally(stopProgress);

  if (response === undefined) throw new Exit(3, `Do not switch off peer ${name}: no peer answers. Run this again.`);
  if (response.status === 503) throw new Exit(3, `Do not switch off peer ${name}. ${await refusalIn(response)}`);
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  console.log((await response.text()).trim());
  const neighbours = neighboursOf(name, status);
  if (neighbours.length > 0) console.log(`Its machine also runs peers that are not drained: ${neighbours.join(', ')}.`);
}

/** Repeats the request while the peer hands over. A peer that cannot be reached also causes 503, but tells no progress. */
async function untilDecided(
  urls: readonly string[],
  path: string,
  key: ReturnType<typeof deployKeyIn>,
): Promise<Response | undefined> {
  let reachedMs = performance.now();

  for (;;) {
    const response = await fetchFirst(urls, path, 'POST', undefined, key);
    if (response?.status !== 503) return response;

    const progress = await fetchFirst(urls, path);
    await progress?.text();
    if (progress?.ok) reachedMs = performance.now();
    if (performance.now() - reachedMs > unreachableMsMax) return response;

    await Promise.all([response.text(), pause(progressPollMs / 4)]);
  }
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
