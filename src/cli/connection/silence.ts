import { type StatusReport, takeoverAdvice, unavailableCells } from '../../management/httpApi/index.ts';
import { dataDefault } from './localPeers.ts';
import { LoginNeeded, loginFor } from './peerLogin.ts';
import { isBehindSsh, SshFailure } from './sshForwarding.ts';

/** Why the last request to a peer failed, by the origin of its address. */
const causes = new Map<string, 'login' | 'protocol' | 'system' | 'timeout' | 'absent' | SshFailure>();

/** Remembers why a request got no usable response, for the message if no other peer gives one. */
export function noteFailure(url: string, error: unknown): void {
  if (error instanceof SshFailure) {
    causes.set(url, error);
    return;
  }

  const { name, cause, code } = Object(error) as Partial<NodeJS.ErrnoException>;
  const inner = Object(cause) as Partial<NodeJS.ErrnoException>;
  // On Node 26 an error of the HTTP parser has no code.
  const isOtherProtocol = inner.name === 'HTTPParserError' || /^(UND_ERR_SOCKET|HPE_)/.test(inner.code ?? code ?? '');
  const isLate = name === 'TimeoutError' || name === 'AbortError';
  causes.set(
    url,
    error instanceof LoginNeeded ? 'login' : isLate ? 'timeout' : isOtherProtocol ? 'protocol' : 'absent',
  );
}

export function noteOtherSystem(url: string): void {
  causes.set(url, 'system');
}

export function hasTimedOut(url: string): boolean {
  return causes.get(url) === 'timeout';
}

/** Why none of the peers at these addresses has answered, and what to do. `data`: where their folders were sought. */
export function unreachable(urls: readonly string[], data: string): string {
  if (urls.length === 0)
    return `Found no running peer in ${data}. Start one with selfman start, or give the address of one with --http URL.`;

  const known = urls.map(causeOf).find((text) => text !== undefined);
  if (known !== undefined) return known;

  const advice = `No peer answers at ${urls.map(shownUrl).join(' or ')}. Start one, try again if it is busy, or give another address with --http URL.`;
  if (urls.some((url) => isBehindSsh(new URL(url).hostname.replace(/^\[|\]$/g, ''))))
    return `${advice} If that machine was removed, name another one of the system: selfman machine add USER@HOST`;

  const elsewhere =
    ' If a peer runs on this machine, give its folder with --data; for a system elsewhere run selfman login.';
  return data === dataDefault && urls.includes(httpDefault) ? advice + elsewhere : advice;
}

/** Requests with a login use TLS, whatever the scheme of the address. */
function shownUrl(url: string): string {
  return loginFor(new URL(url).host) === undefined ? url : url.replace(/^http:/, 'https:');
}

/** Where `selfman start` serves HTTP by default. */
export const httpDefault = 'http://127.0.0.1:8401';

/** A sentence if something other than a missing peer is why an address gave no response. */
export function causeOf(url: string): string | undefined {
  const how =
    'On its machine give its folder with --data. Elsewhere run the selfman login line that selfman user add prints.';
  const cause = causes.get(url);
  if (cause instanceof SshFailure) return cause.message;

  switch (cause) {
    case 'login':
      return loginFor(new URL(url).host) === undefined
        ? `The peer at ${url} needs a login. ${how}`
        : `The peer at ${url} belongs to another system than the login of this machine. ${how}`;
    case 'protocol':
      return `${url} closed the connection without an HTTP response. If that is a Redis port, use the --http address of the peer, by default port 8401.`;
    case 'system':
      return `Another system answers at ${url}. Nothing was sent to it. To use it, give its address with --http URL.`;
    default:
      return undefined;
  }
}

/** Returns advice about the cells without a majority; empty if there are none. */
export function majorityAdvice(report: StatusReport): string[] {
  const { self, peers, reservedCell, troubles } = report;
  const isAlive = (name: string): boolean => peers.some((peer) => peer.name === name && peer.status === 'alive');
  const isExpelled = (name: string): boolean => peers.some((peer) => peer.name === name && peer.isExpelled);

  // A wrong clock is no reason to give up data.
  const hasWrongClock = troubles.some((text) => text.includes('clock'));
  const takeover = hasWrongClock ? undefined : takeoverAdvice(report);
  if (takeover !== undefined) return [takeover];

  return unavailableCells(report).map(({ cell, members }) => {
    const what =
      cell === reservedCell?.cell ? `Cell ${cell}, which has the applications, users and policy,` : `Cell ${cell}`;
    const away = members.filter((name) => !isAlive(name) && !isExpelled(name));
    const first = `${what} is unavailable until a majority of its members is back${away.length > 0 ? `: start ${away.join(' and ')}` : ''}.`;

    if (hasWrongClock) return first;
    return `${first} If they are lost for good, run selfman cells recover ${cell} --unsafe --http ${self.http || 'ADDRESS'} to see what a recovery would lose.`;
  });
}
