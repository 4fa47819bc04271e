import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { candidates, fetchFirst, noResponseError, type PeerFlags, presentPeers, urlOf } from './httpClient.ts';
import { dataDefault } from './localPeers.ts';
import { useSystem } from './peerLogin.ts';

/** Which peer a command changes. */
export interface NamedFlags extends PeerFlags {
  readonly name?: string;
}

interface NamedPeer {
  readonly name: string;
  readonly url: string;
  readonly status: StatusReport;
}

/** The peer that the flags select. The command cannot be undone, so the peer's own name is checked first. */
export async function namedPeer(flags: NamedFlags): Promise<NamedPeer> {
  const { name, urls } =
    flags.http === undefined
      ? found(flags)
      : { name: flags.name, urls: candidates(flags.http, flags.data).slice(0, 1) };

  let mismatch: Exit | undefined;
  for (const url of urls) {
    const response = await fetchFirst([url], '/status?all');
    if (response === undefined) continue;
    if (!response.ok) throw new Exit(1, await refusalIn(response));

    const status = (await response.json()) as StatusReport;
    if (name === undefined || name === status.self.name) return { name: status.self.name, url, status };

    mismatch ??= mismatchError(url, name, status);
  }

  throw mismatch ?? noResponseError(urls[0]!);
}

function mismatchError(url: string, name: string, { self, peers }: StatusReport): Exit {
  const meant = peers.find(
    (peer) => peer.name === name && peer.http !== '' && peer.status !== 'left' && !peer.isReplaced,
  );
  const advice =
    meant === undefined ? `Give the address of ${name} with --http` : `Reach ${name} with --http ${meant.http}`;
  return new Exit(2, `The peer at ${url} is ${self.name}, not ${name}. ${advice}.`);
}

/** The peer with its folder in `data`, and its HTTP address from there. Without a folder: the contacts of the login. */
function found({ name, data }: NamedFlags): { readonly name: string; readonly urls: readonly string[] } {
  const peers = presentPeers(data);
  // Without a folder nothing else identifies the peer, and the command cannot be undone. So the name is required.
  if (peers.length === 0 && data === dataDefault && name !== undefined)
    return { name, urls: candidates(undefined, data) };

  const names = [...new Set(peers.map((peer) => peer.name))];
  if (peers.length === 0) throw new Exit(3, `Found no peer in ${data}. Give the address of one with --http URL.`);
  if (name === undefined && peers.length > 1) {
    throw new Exit(2, `The folder ${data} holds several peers. Choose one with --name: ${names.join(', ')}.`);
  }

  const peer = name === undefined ? peers[0] : peers.find((one) => one.name === name);
  if (peer === undefined)
    throw new Exit(
      2,
      `There is no peer ${name} in ${data}. Choose from ${names.join(', ')}. For a peer on another machine, run the command there or add its --http address.`,
    );

  useSystem(peer.systemId ?? '');
  return { name: peer.name, urls: [urlOf(peer.http)] };
}
