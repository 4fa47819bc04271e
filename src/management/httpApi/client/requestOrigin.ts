import { isIP } from 'node:net';

/** Host names that requests to a peer may use, beside its IP addresses. */
export interface AllowedHosts {
  readonly told: ReadonlySet<string>;
  /** Other machines can reach it. */
  readonly isOpen: boolean;
}

/** Names that no web site can have: without a dot, or in a domain that only the local network resolves. */
const localName = /^[^.]+$|\.(internal|local|localhost)$/;

/**
 * Why a request is rejected; undefined if it is allowed. There are no passwords, so any web page could make a browser
 * send requests: make the peer leave with a form (CSRF), or read the store under a host name that resolves to this peer
 * (DNS rebinding). Browsers send headers about the origin of a request. Requests of programs have no such headers and
 * are allowed.
 */
export function originProblem(
  method: string,
  header: (name: string) => string | undefined,
  own: AllowedHosts,
): string | undefined {
  const host = header('host') ?? '';
  const name = nameIn(`http://${host}`);
  if (host !== '' && (name === undefined || !isOwn(name, own))) {
    return (
      `Rejected, because ${name ?? host} is not a known name of this peer and could belong to a malicious web site. ` +
      'Use the IP address. If the name is yours, start the peer with --host and that name.'
    );
  }

  if (!isForeign(method, header, host)) return undefined;

  const hint =
    header('sec-fetch-site') === undefined ? ' A proxy without HTTPS must pass the Host header unchanged.' : '';
  return `Rejected, because the request comes from another web site. Use the page of this peer or the selfman command.${hint}`;
}

function isOwn(name: string, { told, isOpen }: AllowedHosts): boolean {
  // If the peer is open to its network, an attacker who controls local names there can send requests without a browser
  // anyway.
  return isIP(name) !== 0 || told.has(name) || (isOpen && localName.test(name));
}

function isForeign(method: string, header: (name: string) => string | undefined, host: string): boolean {
  const site = header('sec-fetch-site');
  const origin = header('origin');
  // Browsers leave out `sec-fetch-site` on unencrypted connections, and proxies may change the host.
  if (site === undefined) return origin !== undefined && !sameHost(origin, host);

  // A link from another site is allowed: that site cannot read the page.
  const isVisit = method === 'GET' && header('sec-fetch-dest') === 'document';
  return site !== 'same-origin' && site !== 'none' && !isVisit;
}

function sameHost(origin: string, host: string): boolean {
  return URL.canParse(origin) && new URL(origin).host === host.toLowerCase();
}

/** The name or IP address in a URL. */
function nameIn(url: string): string | undefined {
  return URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '').replace(/\.$/, '') : undefined;
}
