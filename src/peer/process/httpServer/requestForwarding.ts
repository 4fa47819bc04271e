import type { MiddlewareHandler } from 'hono';
import { runningPeer } from '../../../management/httpApi/client/index.ts';
import { atParameter, systemHeader } from '../../../management/httpApi/index.ts';
import { type Operation, type PeerServices, reply } from '../http/index.ts';

/** Passes a request with `at=PEER` to that peer, whose HTTP port the client may not reach. */
export function requestForwarding(peer: PeerServices, { bodyBytesMax }: Operation): MiddlewareHandler {
  return async ({ req }, next) => {
    const name = req.query(atParameter);
    if (name === undefined) return next();

    const status = await peer.status.get();
    if (name === status.self.name) return next();
    const target = runningPeer(status, name);
    if (target === undefined)
      return reply(`There is no running peer named "${name}". selfman status lists the peers.`, 404);

    const url = new URL(req.url);
    url.searchParams.delete(atParameter);
    // With the login of the client, that peer shows no more than it would show to the client itself.
    const headers = {
      authorization: req.header('authorization') ?? '',
      'x-deploy-key': req.header('x-deploy-key') ?? '',
      [systemHeader]: status.systemId,
    };
    const method = req.method === 'POST' ? 'POST' : 'GET';
    const content = bodyBytesMax !== undefined && { body: new Uint8Array(await req.arrayBuffer()) };

    try {
      const response = await peer.fetch(target, url.pathname + url.search, {
        method,
        headers,
        ...content,
        signal: req.raw.signal,
      });
      const type = response.headers.get('content-type') ?? 'application/octet-stream';
      // The body of a response to HEAD is never read.
      if (req.raw.method === 'HEAD') await response.body?.cancel();
      const body = req.raw.method === 'HEAD' ? null : response.body;
      return new Response(body, { status: response.status, headers: { 'content-type': type } });
    } catch (error) {
      return reply(`Peer ${name} cannot be reached: ${(error as Error).message}. See selfman network.`, 503);
    }
  };
}
