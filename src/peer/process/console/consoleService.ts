import type { Context } from 'hono';
import { type Key, success } from '../../../foundation/base/index.ts';
import { jsonOr, loginOf, type PeerServices, polledEvents, reply } from '../http/index.ts';
import { downloadBackup } from './backupDownload.ts';
import { parseCommands, relayCommands } from './commandRelay.ts';
import { prefixesBelow } from './keyPrefixes.ts';
import { commandRequestsMax, overviewPollMs } from './limits.ts';
import { tailLog } from './logTail.ts';
import { peersNamed, readFromPeer } from './otherPeers.ts';
import { Overview } from './overview.ts';

interface HistoryQuery {
  /** The length of the range, and how long ago it ends, in minutes. */
  readonly minutes: number;
  readonly ago: number;
  readonly app: string | undefined;
  readonly peer: string | undefined;
}

/** Handles the requests of the console at one peer. */
export class ConsoleService {
  readonly #peer: PeerServices;
  readonly #overview: Overview;
  #commandRequests = 0;
  #isBackingUp = false;

  constructor(peer: PeerServices) {
    this.#peer = peer;
    this.#overview = new Overview(peer);
  }

  async overview(isWatched: boolean): Promise<Response> {
    if (isWatched) return polledEvents(async () => success(await this.#overview.get()), overviewPollMs);
    return Response.json(await this.#overview.get());
  }

  /** Returns the history of this peer, or fetches that of another one. */
  async history({ minutes, ago, app, peer: name }: HistoryQuery): Promise<Response> {
    const { monitor, root } = this.#peer;
    const view = name === undefined ? undefined : (await root.state()).view;
    if (name === undefined || view?.peers.some((one) => one.id === view.self && one.name === name)) {
      if (monitor.history === undefined) return reply('A peer without data keeps no history.', 404);
      const nowMs = Date.now();
      return Response.json(
        await monitor.history.read(app, nowMs, { rangeMs: minutes * 60_000, endMs: nowMs - ago * 60_000 }),
      );
    }

    const [other] = peersNamed(await this.#peer.status.get(), [name]);
    const query = new URLSearchParams({ minutes: String(minutes), ago: String(ago), ...(app && { app }) });
    const body = other && (await readFromPeer(this.#peer, other, `/history?${query}`));
    if (body === undefined)
      return reply(
        `The history of peer ${name} is not available. That peer must run this version and be reachable.`,
        503,
      );

    return new Response(new Uint8Array(body), { headers: { 'content-type': 'application/json' } });
  }

  async commands(context: Context): Promise<Response> {
    const commands = parseCommands(await context.req.text());
    if (!commands.ok) return reply(commands.error, 400);

    const address = this.#peer.monitor.localRedis;
    if (address === '') return reply('This peer has no Redis port. Use another peer.', 409);
    if (this.#commandRequests >= commandRequestsMax)
      return reply('Too many requests. Nothing was changed. Try again.', 503);

    this.#commandRequests++;
    const replies = await relayCommands(address, loginOf(context), commands.value).finally(
      () => this.#commandRequests--,
    );
    return replies.ok ? Response.json(replies.value) : reply(replies.error, 503);
  }

  async prefixes(prefix: Key): Promise<Response> {
    return jsonOr('Cannot list the prefixes', await prefixesBelow(this.#peer.root, prefix));
  }

  tail(app: string, part: string | undefined, grep: string | undefined): Response {
    return tailLog(this.#peer, app, part, grep);
  }

  backup(context: Context): Response {
    // Links from other sites may open a page, but must not put all data into the folder of downloads.
    if (context.req.header('sec-fetch-site')?.endsWith('-site'))
      return reply(
        'Rejected, because the request comes from another web site. Download the backup in the console.',
        403,
      );
    if (this.#isBackingUp) return reply('This peer already sends a backup. Try again when it is complete.', 503);
    this.#isBackingUp = true;
    return downloadBackup(this.#peer, context, () => {
      this.#isBackingUp = false;
    });
  }
}
