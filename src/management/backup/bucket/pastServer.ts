import { hash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { Bucket } from './bucket.ts';
import { connectionsMax } from './limits.ts';
import { type PastState, readPastState } from './pastState.ts';

export interface PastServer {
  /** The repository for restic, with a secret. */
  readonly address: string;
  /** Why the last request to the bucket has failed; undefined if it has succeeded. */
  problem: string | undefined;
  close(): void;
}

const listType = 'application/vnd.x.restic.rest.v2';

/**
 * Serves a repository as it was at a time or in a protected state, on loopback and in the REST protocol of restic, which
 * cannot name versions itself. It only reads. Rejects with a `BucketError`.
 */
export async function servePast(address: string, at: number | string, signal?: AbortSignal): Promise<PastServer> {
  const bucket = new Bucket(address, signal);
  const state = await readPastState(bucket, at);
  const login = `restic:${randomBytes(16).toString('hex')}`;
  const expected = hash('sha256', `Basic ${btoa(login)}`);

  const server = createServer(async (request, response) => {
    if (hash('sha256', request.headers.authorization ?? '') !== expected) {
      response.writeHead(401).end();
      return;
    }

    try {
      await respond(bucket, state, request, response);
      past.problem = undefined;
    } catch (error) {
      // restic also closes responses that it no longer needs.
      if (response.headersSent) {
        response.destroy();
        return;
      }

      past.problem = (error as Error).message;
      response.writeHead(502).end();
    }
  });
  server.maxConnections = connectionsMax;
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const past: PastServer = {
    address: `rest:http://${login}@127.0.0.1:${(server.address() as AddressInfo).port}/`,
    problem: undefined,
    close: () => server.close().closeAllConnections(),
  };
  return past;
}

async function respond(
  bucket: Bucket,
  state: PastState,
  { method, url = '', headers: { range } }: IncomingMessage,
  response: ServerResponse,
): Promise<unknown> {
  if (method !== 'GET' && method !== 'HEAD') return response.writeHead(403).end();

  const name = url.slice(1).replace(/^data\/(..)/, 'data/$1/$1');
  if (name.endsWith('/')) return response.writeHead(200, { 'content-type': listType }).end(listOf(state, name));

  const file = state.get(name);
  if (file === undefined) return response.writeHead(404).end();
  if (method === 'HEAD') return response.writeHead(200, { 'content-length': file.bytes }).end();

  const { versionId } = file;
  const request = { method, name, query: { versionId }, headers: range === undefined ? {} : { range } } as const;
  const { statusCode, headers, body } = await bucket.open(request);
  const passed = Object.entries(headers).filter(([field]) => field === 'content-length' || field === 'content-range');

  return pipeline(body, response.writeHead(statusCode, Object.fromEntries(passed)));
}

function listOf(state: PastState, folder: string): string {
  const within = [...state.values()].filter(({ name }) => name.startsWith(folder));

  return JSON.stringify(within.map(({ name, bytes }) => ({ name: basename(name), size: bytes })));
}
