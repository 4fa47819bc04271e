import type { StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';

/** Splits a cell at a key. Nothing changes if a cell already begins there, so repeating it is safe. */
export async function split(key: string, flags: PeerFlags): Promise<void> {
  checkBorder(key);
  await request('/split', { key }, flags);
}

/**
 * Merges the cell that begins at a key with the one below it. Repeating it is safe and continues an unfinished merge.
 */
export async function merge(key: string, flags: PeerFlags): Promise<void> {
  checkBorder(key);
  const { cells } = await fetchJson<StatusReport>('/status', flags);
  const done = await answerOf('/merge', { key }, flags);
  const borders = cells.map(({ from }) => from).filter((from) => from !== '');
  const known = borders.length === 0 ? 'There is one cell, for all keys' : `Cells begin at ${borders.join(', ')}`;
  console.log(borders.includes(key) ? done : `Nothing was merged, because no cell begins at ${key}. ${known}.`);
}

function checkBorder(key: string): void {
  if (key === '') throw new Exit(2, 'The key is empty. The first cell always begins there: use another key.');
}

/** Replaces a member of a cell by another peer. Repeating it is safe and continues an unfinished move. */
export function move(key: string, flags: PeerFlags & { readonly from: string; readonly to: string }): Promise<void> {
  return request('/move', { key, from: flags.from, to: flags.to }, flags);
}

/** Transfers the leadership of a cell to a member. */
export function lead(key: string, peer: string, flags: PeerFlags): Promise<void> {
  return request('/lead', { key, peer }, flags);
}

/**
 * Sends an admin request to a peer and prints the response. Exits with code 1 if it was not done, 2 if the request is
 * invalid.
 */
export async function request(path: string, words: Record<string, string>, flags: PeerFlags): Promise<void> {
  console.log(await answerOf(path, words, flags));
}

async function answerOf(path: string, words: Record<string, string>, flags: PeerFlags): Promise<string> {
  const response = await fetchText(`${path}?${new URLSearchParams(words)}`, flags, 'POST');
  return (await response.text()).trim();
}
