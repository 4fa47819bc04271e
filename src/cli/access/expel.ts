import { fetchText, type PeerFlags } from '../connection/httpClient.ts';

/** Removes a peer for good, for example because its disk was stolen. */
export async function expel(name: string, flags: PeerFlags): Promise<void> {
  const response = await fetchText(`/expel?peer=${encodeURIComponent(name)}`, flags, 'POST');
  console.log((await response.text()).trim());
}
