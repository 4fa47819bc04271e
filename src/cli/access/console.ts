import { randomBytes, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { ReadableStream } from 'node:stream/web';
import { originProblem } from '../../management/httpApi/client/index.ts';
import { consoleSecurityPolicy } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';
import { ConsolePeer } from './consolePeer.ts';

interface PageFlags extends PeerFlags {
  readonly port?: number;
}

const own = { told: new Set(['localhost']), isOpen: false };

/** The secret and the path with which a browser uses the login of this command. */
interface Access {
  readonly secret: string;
  /** The cookie is limited to this path. Browsers would otherwise send it to every port of this machine. */
  readonly path: string;
}

/**
 * Serves the page of a peer at an address of this machine until it is stopped. The login is added on the way, for
 * browsers that have opened the printed address: other users and applications on this machine reach the port too.
 */
export async function serveConsole(flags: PageFlags): Promise<void> {
  const peer = await ConsolePeer.find(flags);
  const access = { secret: randomBytes(24).toString('hex'), path: `/${randomBytes(8).toString('hex')}` };
  const server = createServer((request, response) => {
    if (isAdmitted(request, response, access)) void pass(request, response, peer, access, flags.data);
  });

  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) =>
      reject(new Exit(1, `Cannot serve the page: ${error.message}. Choose another --port.`)),
    );
    server.listen(flags.port ?? 0, '127.0.0.1', resolve);
  });

  const { port } = server.address() as AddressInfo;
  console.log(`The console is at http://127.0.0.1:${port}/?secret=${access.secret} until you press Ctrl-C.`);
}

/** Answers requests that may not pass. The printed address sets the cookie and leads to the page. */
function isAdmitted(request: IncomingMessage, response: ServerResponse, { secret, path }: Access): boolean {
  const isSecret = (text = ''): boolean =>
    text.length === secret.length && timingSafeEqual(Buffer.from(text), Buffer.from(secret));
  // Other web sites must not use the login.
  const problem = originProblem(request.method ?? 'GET', (name) => request.headers[name]?.toString(), own);
  if (problem !== undefined) {
    response.writeHead(403).end(`${problem}\n`);
  } else if (isSecret(/^\/\?secret=([0-9a-f]+)$/.exec(request.url ?? '')?.[1])) {
    const cookie = `selfman-page=${secret}; Path=${path}/; HttpOnly; SameSite=Lax`;
    response.writeHead(303, { 'set-cookie': cookie, location: `${path}/` }).end();
  } else if (
    [...(request.headers.cookie ?? '').matchAll(/\bselfman-page=([0-9a-f]+)/g)].some(([, text]) => isSecret(text))
  ) {
    return true;
  } else {
    response.writeHead(403).end('Open the whole address that selfman console printed.\n');
  }
  return false;
}

async function pass(
  request: IncomingMessage,
  response: ServerResponse,
  peer: ConsolePeer,
  access: Access,
  data: string,
): Promise<void> {
  const { method = 'GET', url: target = '/' } = request;
  const path = target.startsWith(`${access.path}/`) ? target.slice(access.path.length) : target;
  if (!path.startsWith('/')) {
    response.writeHead(400).end();
    return;
  }

  const gone = new AbortController();
  response.once('close', () => gone.abort());
  try {
    const body =
      method === 'GET' || method === 'HEAD' ? {} : { body: await buffer(request), headers: deployKeyIn(data) };
    const signal = AbortSignal.any([gone.signal, peer.signal]);
    const upstream = await fetchPeer(`${peer.url}${path}`, { method, ...body, signal });
    response.writeHead(upstream.status, {
      'content-type': upstream.headers.get('content-type') ?? 'text/plain',
      'content-security-policy': consoleSecurityPolicy,
      'referrer-policy': 'same-origin',
    });
    if (upstream.body === null) response.end();
    else
      Readable.fromWeb(upstream.body as ReadableStream)
        .on('error', () => response.destroy())
        .pipe(response);
  } catch (error) {
    if (!response.headersSent) response.writeHead(502);
    response.end(`The peer does not answer: ${(error as Error).message}.\n`);
  }
}
