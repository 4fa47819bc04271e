import { setTimeout as pause } from 'node:timers/promises';
import type { Channels } from './channels.ts';
import type { Connector } from './connector.ts';
import { dialCheckMs, forwardersAskedMax, offersMs, retryMsMax } from './limits.ts';
import type { Member } from './members.ts';
import { channelTickMs, type Path, type PathTable } from './protocol/index.ts';

/** Repeated attempts to open a channel: one at a time, with a growing pause after failures. */
class Attempts {
  #isRunning = false;
  #failures = 0;
  #nextMs = 0;
  /** The reason of the last failure; undefined before the first one, and after a success. */
  error: string | undefined;

  async runIfDue(attempt: () => Promise<void>): Promise<void> {
    if (this.#isRunning || performance.now() < this.#nextMs) return;

    this.#isRunning = true;
    try {
      await attempt();
      this.reset();
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      this.error = code ?? message;
      this.#nextMs = performance.now() + Math.min(retryMsMax, channelTickMs * this.#failures++);
    } finally {
      this.#isRunning = false;
    }
  }

  reset(): void {
    this.#failures = 0;
    this.#nextMs = 0;
    this.error = undefined;
  }
}

interface Search {
  readonly direct: Attempts;
  readonly forwarded: Attempts;
  hadPath: boolean;
  /** When the port was last dialled only to check it. */
  checkedMs: number;
}

/** Opens the channels to the wanted peers: always a direct one, and a forwarded one while no other works. */
export class PathFinder {
  readonly #table: PathTable;
  readonly #channels: Channels;
  readonly #connector: Connector;
  readonly #searches = new Map<string, Search>();

  constructor(table: PathTable, channels: Channels, connector: Connector) {
    this.#table = table;
    this.#channels = channels;
    this.#connector = connector;
  }

  reconcile(wanted: readonly Member[]): void {
    const names = new Set(wanted.map(({ name }) => name));
    for (const name of this.#searches.keys()) if (!names.has(name)) this.#searches.delete(name);

    for (const member of wanted) this.search(member);
  }

  search(member: Member): void {
    const { name, address } = member;
    const search = this.#searches.get(name) ?? {
      direct: new Attempts(),
      forwarded: new Attempts(),
      hadPath: false,
      checkedMs: performance.now(),
    };
    this.#searches.set(name, search);

    const path = this.#table.usable(name);
    if (path?.kind === 'direct') this.#checkPort(member, search);
    else
      void search.direct.runIfDue(async () => this.#channels.open(await this.#connector.dial(name, address), member));

    if (path !== undefined) {
      search.hadPath = true;
      search.forwarded.reset();
    } else if (search.hadPath || search.direct.error !== undefined) {
      void search.forwarded.runIfDue(() => this.#openForwarded(member));
    }
  }

  isWanted(peer: string): boolean {
    return this.#searches.has(peer);
  }

  /** Whether the first search for a path to the peer has neither succeeded nor failed yet. */
  isPending(peer: string): boolean {
    const search = this.#searches.get(peer);
    if (search === undefined || this.#table.usable(peer) !== undefined) return false;
    return !search.hadPath && search.forwarded.error === undefined;
  }

  dialErrorOf(peer: string): string | undefined {
    return this.#searches.get(peer)?.direct.error;
  }

  #checkPort({ name, address }: Member, search: Search): void {
    search.direct.reset();
    if (performance.now() - search.checkedMs < dialCheckMs) return;

    search.checkedMs = performance.now();
    void search.direct.runIfDue(async () => {
      const socket = await this.#connector.dial(name, address);
      socket.destroy();
    });
  }

  async #openForwarded(member: Member): Promise<void> {
    const via = await this.#nearestForwarder(member.name);
    if (this.#table.usable(member.name) !== undefined) return;

    await this.#channels.open(await this.#connector.connectThrough(via, member.name), member, via);
  }

  /** Returns the third peer with the shortest round trip over both links. Rejects if none offers to forward. */
  async #nearestForwarder(peer: string): Promise<string> {
    const links = this.#table.paths.best.flatMap((path) => this.#table.link(path.peer) ?? []);
    // In a large system each attempt asks other peers.
    const start = Math.floor(Math.random() * links.length);
    const asked = [...links.slice(start), ...links.slice(0, start)].slice(0, forwardersAskedMax);

    const offers: Pick<Path, 'peer' | 'roundTripMs'>[] = [];
    const queries = asked.map(async (link) => {
      const reply = await this.#channels.query(link, { kind: 'canReach', peer });
      if (reply.kind !== 'reachable') throw new Error(`${link.peer} cannot reach ${peer}`);
      offers.push({ peer: link.peer, roundTripMs: link.roundTripMs + reply.roundTripMs });
    });
    await Promise.any(queries);
    await Promise.race([Promise.allSettled(queries), pause(offersMs)]);

    return offers.sort((a, b) => a.roundTripMs - b.roundTripMs)[0]!.peer;
  }
}
