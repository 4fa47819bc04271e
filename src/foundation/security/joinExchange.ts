import { sign, verify } from 'node:crypto';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { failure, type Result, splitAddress, success } from '../base/index.ts';
import { type Authorities, clockProblem } from './authorities.ts';
import { hashOfKey, keyHashIn, publicKeyHashOf, publicKeyOf } from './certificate.ts';
import { publicKeyIn } from './envelope.ts';
import { authorityHashBytes, type Invitation } from './invitation.ts';
import { handshakeMsMax, joinBytesMax, joinReplyMsMax } from './limits.ts';
import { readLine } from './lineSocket.ts';
import { chainIn } from './peerChain.ts';
import { peersName } from './peerCredential.ts';

/** The request that a newcomer sends once it has authenticated the system. */
export interface JoinRequest {
  readonly id: string;
  readonly secret: string;
  /** The hash of the newcomer's key. */
  readonly key: string;
  /**
   * It has proved that it holds that key, so it may retry if the reply was lost. The hash alone is no proof, because it
   * can be read from a certificate. Version 0.3.0 sends no proof.
   */
  readonly isProven: boolean;
  /** The newcomer's own IP address, if it arrives from another one. Versions before 0.5.0 do not send it. */
  readonly privateHost?: string | undefined;
}

/** The reply that a newcomer got, and the local address from which it reached the system. */
interface Joined extends Welcome {
  readonly ownHost: string;
}

/** The reply to a newcomer: the keys with which it proves that it belongs to the system. */
export interface Welcome extends Authorities {
  /** Addresses of peers. */
  readonly contacts: readonly string[];
  /** The peers with the same private address as the newcomer, behind other routers or on its machine. */
  readonly atSameHost?: readonly { readonly name: string; readonly port: number }[];
}

type Reply = { readonly welcome: Welcome } | { readonly refusal: string };

/** Serves a connection that did not authenticate as a peer. It may only redeem an invitation. */
export async function serveNewcomer(
  socket: TLSSocket,
  redeem: (request: JoinRequest) => Promise<Result<Welcome, string>>,
): Promise<void> {
  const request = requestIn(await readLine(socket, joinBytesMax, handshakeMsMax), socket);
  if (request === undefined) {
    socket.destroy();
    return;
  }

  const found = await redeem(request);
  const reply: Reply = found.ok ? { welcome: found.value } : { refusal: found.error };
  socket.end(`${JSON.stringify(reply)}\n`, () => socket.destroy());
}

/** Returns undefined if the line or its proof is invalid. */
function requestIn(line: string | undefined, socket: TLSSocket): JoinRequest | undefined {
  try {
    const { id, secret, key, publicKey, proof, ownHost } = JSON.parse(line ?? '') as Record<string, unknown>;
    if (![id, secret, key].every((text) => typeof text === 'string' && /^[0-9a-f]{1,64}$/.test(text))) return undefined;

    const isBehindNat = typeof ownHost === 'string' && ownHost !== socket.remoteAddress?.replace(/^::ffff:/, '');
    const privateHost = isBehindNat ? ownHost : undefined;
    const request = { id, secret, key, isProven: proof !== undefined, privateHost } as JoinRequest;
    if (!request.isProven) return request;

    const isOwn = hashOfKey(Buffer.from(String(publicKey), 'base64')).toString('hex') === key;
    const signature = Buffer.from(String(proof), 'base64');
    return isOwn && verify('sha256', challengeOf(socket), publicKeyIn(String(publicKey)), signature)
      ? request
      : undefined;
  } catch {
    return undefined;
  }
}

/** Bytes that both ends of this connection derive, and no other connection has (RFC 5705). */
function challengeOf(socket: TLSSocket): Buffer {
  return socket.exportKeyingMaterial(32, 'EXPORTER-selfman-join', Buffer.alloc(0));
}

/**
 * Redeems an invitation at the first of its contacts that responds. It first checks that the system there has the key
 * that the invitation names, so another system learns nothing. `key`: the private key of this machine.
 */
export async function redeemInvitation(invitation: Invitation, key: string): Promise<Result<Joined, string>> {
  let reason = '';
  for (const contact of invitation.contacts) {
    const authority = await findAuthority(contact, invitation.authorityHash);
    if (authority === 'foreign')
      return failure(`Another system answers at ${contact}. Nothing was sent. Copy the line again`);
    if (typeof authority === 'object') reason = `${contact} does not answer: ${authority.error}`;
    else return ask({ ...splitAddress(contact), ...trusting(authority) }, invitation, key);
  }
  return failure(`No peer of the system can be reached. ${reason}`);
}

/** The options of a TLS client that trusts one authority, even if an earlier one has signed its certificate. */
export function trusting(authority: string): ConnectionOptions {
  return { ca: authority, allowPartialTrustChain: true, servername: peersName, minVersion: 'TLSv1.3' };
}

/** Returns the certificate of the system at an address, as PEM, if its key has this hash. */
export async function findAuthority(
  contact: string,
  wanted: Uint8Array,
): Promise<string | 'foreign' | { readonly error: string }> {
  const opened = await open({ ...splitAddress(contact), servername: peersName, rejectUnauthorized: false });
  if (!opened.ok) return { error: opened.error };

  const [, ...authorities] = chainIn(opened.value);
  opened.value.destroy();

  const found = authorities.map((one) =>
    keyHashIn(one).subarray(0, authorityHashBytes).equals(wanted) ? one : undefined,
  );
  return found.find((one) => one !== undefined)?.toString() ?? 'foreign';
}

async function ask(at: ConnectionOptions, { id, secret }: Invitation, key: string): Promise<Result<Joined, string>> {
  const opened = await open(at);
  if (!opened.ok) return failure(`The system did not prove its identity: ${clockProblem(Date.now()) ?? opened.error}`);

  const ownHost = opened.value.localAddress ?? '127.0.0.1';
  const proof = sign('sha256', challengeOf(opened.value), key).toString('base64');
  const request = {
    id,
    secret,
    key: publicKeyHashOf(key),
    publicKey: publicKeyOf(key).toString('base64'),
    proof,
    ownHost,
  };
  opened.value.write(`${JSON.stringify(request)}\n`);

  const line = await readLine(opened.value, joinBytesMax, joinReplyMsMax);
  opened.value.destroy();
  if (line === undefined)
    return failure(
      'The system did not answer. Run the same command again: the invitation still holds for this machine',
    );

  const reply = JSON.parse(line) as Reply;
  return 'welcome' in reply ? success({ ...reply.welcome, ownHost }) : failure(reply.refusal);
}

function open(options: ConnectionOptions): Promise<Result<TLSSocket, string>> {
  return new Promise((resolve) => {
    const socket = connect({ ...options, servername: peersName, minVersion: 'TLSv1.3' });
    const late = setTimeout(() => socket.destroy(new Error('no answer')), handshakeMsMax);
    socket.on('error', (error) => {
      clearTimeout(late);
      resolve(failure(error.message));
    });
    socket.once('secureConnect', () => {
      clearTimeout(late);
      resolve(success(socket));
    });
  });
}
