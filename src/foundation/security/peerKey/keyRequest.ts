import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { attempt, failure, type Result, success } from '../../base/index.ts';
import { formatPreamble } from '../../network/protocol/index.ts';
import { joinReplyMsMax, keyReplyBytesMax, offeredFoldersMax } from '../limits.ts';
import { readLine } from '../lineSocket.ts';
import type { Verdict } from './keyDistribution.ts';
import { isPeerKey, peerKeyFileName, readPeerKey } from './peerKeyFile.ts';

/** The reply to a request for the peer key: one line of JSON. */
export interface KeyReply {
  readonly systemId: string;
  readonly verdict: Verdict;
  /** Only with the verdict `granted`. */
  readonly key?: string;
  /** The SHA-256 of the key, and the data folders that may have it on the machine of the requester. */
  readonly keyHash: string;
  readonly folders: readonly string[];
}

export interface KeyDecision extends Pick<KeyReply, 'systemId' | 'verdict' | 'folders'> {
  readonly key: string;
}

export function answerKeyRequest(socket: Socket, { systemId, verdict, key, folders }: KeyDecision): void {
  const reply: KeyReply = {
    systemId,
    verdict,
    keyHash: hashOf(key),
    folders: folders.slice(0, offeredFoldersMax),
    ...(verdict === 'granted' && { key }),
  };

  socket.end(`${JSON.stringify(reply)}\n`, () => socket.destroy());
}

/** Asks on a new connection, and closes it. Returns undefined if no valid reply comes. */
export async function requestKey(socket: Socket): Promise<KeyReply | undefined> {
  socket.write(`${formatPreamble({ kind: 'key' })}\n`);

  const line = await readLine(socket, keyReplyBytesMax, joinReplyMsMax);
  socket.destroy();

  const reply: Partial<KeyReply> | undefined = attempt(() => JSON.parse(line ?? ''));
  const hasFolders = Array.isArray(reply?.folders) && reply.folders.every((folder) => typeof folder === 'string');
  return hasFolders && typeof reply?.systemId === 'string' ? (reply as KeyReply) : undefined;
}

/** Returns the key from a reply, or from a folder that this process can read. A failure tells the operator what to do. */
export function keyIn({ key, keyHash, folders, verdict }: KeyReply, ownFolder: string): Result<string, string> {
  if (isPeerKey(key)) return success(key);

  for (const folder of [ownFolder, ...folders.slice(0, offeredFoldersMax)]) {
    const found = readPeerKey(folder);
    if (found.ok && found.value !== undefined && hashOf(found.value.key) === keyHash) return success(found.value.key);
  }

  const own = readPeerKey(ownFolder);
  if (!own.ok) return own;
  if (verdict === 'postponed')
    return failure('applications may still run at this address. Waiting until that is known');

  return failure(
    'applications run at this address, and must not join. Start this peer as the user of a peer on this machine, ' +
      `or copy ${peerKeyFileName} from the folder of any peer to ${ownFolder}`,
  );
}

function hashOf(key: string): string {
  return createHash('sha256').update(key).digest('hex');
}
