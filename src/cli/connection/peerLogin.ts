import { formatAddress, must, splitAddress } from '../../foundation/base/index.ts';
import { authorityHashOf, localLogin, readKeys } from '../../foundation/security/index.ts';
import { type PeerLogin, type PeerRequest, plainFetch, securedFetch } from '../../management/httpApi/client/index.ts';
import { systemHeader } from '../../management/httpApi/index.ts';
import type { LocalPeer } from './localPeers.ts';
import { localAddressOf, useSshRoutes } from './sshForwarding.ts';
import type { StoredLogin } from './storedLogin.ts';

/** The login for the system that commands use. */
let known: PeerLogin | undefined;

/** `addresses`: those that belong to its system for certain. */
export function useLogin(login: StoredLogin, addresses: readonly string[] = []): void {
  known = login;
  useSshRoutes(login.ssh ?? {});
  for (const address of addresses) ownLogins.set(address, login);
}

/** The system that was named has answered without TLS, so the login is not for it. */
let isPlain = false;

/**
 * Logins by address. Peers on this machine have their own, which other peers may not know yet. Nothing goes to these
 * addresses without TLS.
 */
const ownLogins = new Map<string, PeerLogin>();

/** Commands on the machine of a peer may do everything: they can read its keys. */
export function learnLocalLogin(peers: readonly LocalPeer[]): void {
  for (const { folder, http, redis } of peers) {
    const keys = readKeys(folder);
    if (!keys.ok || keys.value === undefined) continue;
    const login = localLogin(keys.value);
    for (const address of [http, redis]) ownLogins.set(address, login);
    known ??= login;
  }
}

/** The id of the system that this command works with: that of the folders that it has found, or of the first response. */
let systemId = '';

export function useSystem(id: string): void {
  systemId ||= id;
}

/** Empty if it is not known: peers before version 0.4.0 do not send it. */
export function usedSystem(): string {
  return systemId;
}

/** The peer has TLS, and this machine has no login for its system. */
export class LoginNeeded extends Error {}

/** The login for the peer at an address (`host:port`); undefined if this machine has none. */
export function loginFor(address: string): PeerLogin | undefined {
  return ownLogins.get(address) ?? (isPlain ? undefined : known);
}

/**
 * Sends a request to a peer. The login goes only to peers that prove to belong to its system, and peers of other systems
 * refuse the request.
 */
export async function fetchPeer(address: string, request: PeerRequest = {}): Promise<Response> {
  const headers = { ...(systemId !== '' && { [systemHeader]: systemId }), ...request.headers };
  const response = await send(new URL(address), { ...request, headers });
  useSystem(response.headers.get(systemHeader) ?? '');
  return response;
}

async function send(url: URL, request: PeerRequest): Promise<Response> {
  const login = loginFor(url.host);
  if (login !== undefined) {
    try {
      return await securedFetch(await localUrlOf(url), login, request);
    } catch (error) {
      // The peer may belong to a system without TLS, or a proxy may have its own certificate. Nothing was sent.
      if (!isHandshakeError(error)) throw error;
      if (ownLogins.has(url.host)) throw new LoginNeeded();
    }
  }

  const response = await plainFetch(url, request).catch((error: Error) => {
    throw isCertificateError(error.cause) ? new LoginNeeded() : error;
  });

  const needsTls = response.status === 400 && (await response.clone().text()).startsWith('This port needs TLS');
  if (needsTls || response.status === 401) throw new LoginNeeded();

  isPlain ||= response.ok && url.protocol === 'http:' && systemId === '';
  return response;
}

/** Returns the URL by which this machine reaches a peer. It differs if the way leads through SSH. */
export async function localUrlOf(url: URL): Promise<URL> {
  if (url.port === '') return url;

  const local = new URL(url);
  local.host = formatAddress(await localAddressOf(splitAddress(url.host)));
  return local;
}

function isCertificateError(error: unknown): boolean {
  return /^(CERT_|DEPTH_ZERO|SELF_SIGNED|UNABLE_TO)/.test((error as NodeJS.ErrnoException | undefined)?.code ?? '');
}

/** Whether the other side has no TLS, or belongs to another system. */
export function isHandshakeError(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException;
  return /^(EPROTO|ERR_SSL|ERR_TLS)/.test(code) || isCertificateError(error);
}

/** The hash by which a login line names the system that commands use. */
export function authorityHash(): Uint8Array {
  const { authority } = must(known, 'a peer has accepted the login');
  return authorityHashOf({ certificate: authority });
}
