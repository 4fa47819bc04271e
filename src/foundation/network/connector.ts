import type { Socket } from 'node:net';
import { assert, must } from '../base/index.ts';
import { refused } from './channel.ts';
import type { Channels } from './channels.ts';
import { dial, introduce, newToken, writePreamble } from './connection.ts';
import { ForwarderProcess } from './forwarderProcess.ts';
import { pendingMax, stepMsMax } from './limits.ts';
import type { Member } from './members.ts';
import type { Path, PathTable, Reply } from './protocol/index.ts';

/** Makes connections to the ports of other peers over any kind of path, and helps other peers to make theirs. */
export class Connector {
  readonly #table: PathTable;
  readonly #channels: Channels;
  readonly #forwarder = new ForwarderProcess();
  /** The callbacks of the tickets that wait for their connection. */
  readonly #tickets = new Map<string, (socket: Socket | undefined) => void>();
  readonly #dialled = new Set<Socket>();
  #isClosed = false;

  constructor(table: PathTable, channels: Channels) {
    this.#table = table;
    this.#channels = channels;
  }

  /** Returns a connection on which the peer at the end of the path expects a preamble. */
  connect(path: Path): Promise<Socket> {
    switch (path.kind) {
      case 'direct':
        return this.dial(path.peer, path.address);
      case 'dial-back':
        return this.#askToDialBack(path);
      case 'forwarded':
        return this.connectThrough(must(path.via, 'a forwarded path has a third peer'), path.peer);
    }
  }

  /** Dials the port of a peer, and enters the outcome into the table. */
  async dial(peer: string, address: string): Promise<Socket> {
    if (this.#isClosed) throw new Error('this peer has stopped');

    const track = (socket: Socket): void => {
      this.#dialled.add(socket);
      socket.once('close', () => this.#dialled.delete(socket));
    };
    try {
      const socket = await dial(address, track);
      this.#table.onDial(peer, false);
      return socket;
    } catch (error) {
      this.#table.onDial(peer, true);
      throw error;
    }
  }

  async connectThrough(via: string, peer: string): Promise<Socket> {
    const link = this.#table.link(via);
    if (link === undefined) throw new Error(`${via} cannot be reached`);

    // Both halves are opened at the same time.
    const [socket, reply] = await Promise.all([
      this.#connectOverLink(link),
      this.#channels.query(link, { kind: 'forward', peer }),
    ]);
    if (reply.kind !== 'ticket') {
      socket.destroy();
      throw new Error(`${via} cannot reach ${peer}`);
    }

    await introduce(socket, { kind: 'ticket', ticket: reply.ticket });
    return socket;
  }

  /** Dials a peer that cannot dial this one. That peer then sends a preamble. */
  async dialBack({ name, address }: Member, ticket: string): Promise<Socket> {
    const socket = await this.dial(name, address);
    writePreamble(socket, { kind: 'ticket', ticket });
    return socket;
  }

  /**
   * Connects to a peer for another one, and returns the ticket for that connection. NET-2: the target is a name, never
   * an address, and only a member that has authenticated has a link.
   */
  async forwardTo(peer: string): Promise<Reply> {
    const link = this.#table.link(peer);
    const target = link && (await this.#connectOverLink(link).catch(() => undefined));
    if (target === undefined) return refused;

    const ticket = newToken();
    void this.#awaitTicket(ticket).then((source) => {
      if (source === undefined) target.destroy();
      else this.#forwarder.join(source, target);
    });
    return { kind: 'ticket', ticket };
  }

  /** Serves a connection whose preamble has a ticket. Each ticket works once. */
  redeem(ticket: string, socket: Socket): void {
    const done = this.#tickets.get(ticket);
    if (done === undefined) socket.destroy();
    else done(socket);
  }

  close(): void {
    this.#isClosed = true;
    for (const done of this.#tickets.values()) done(undefined);
    for (const socket of this.#dialled) socket.destroy();
    this.#forwarder.stop();
  }

  #connectOverLink(link: Path): Promise<Socket> {
    assert(link.kind !== 'forwarded', 'NET-2: a path has at most one third peer');
    return this.connect(link);
  }

  async #askToDialBack(path: Path): Promise<Socket> {
    const ticket = newToken();
    this.#channels.send(path, { kind: 'dialBack', ticket });

    const socket = await this.#awaitTicket(ticket);
    if (socket === undefined) throw new Error(`${path.peer} did not dial back`);
    return socket;
  }

  /** Resolves with undefined if no connection brings the ticket in time. */
  #awaitTicket(ticket: string): Promise<Socket | undefined> {
    if (this.#tickets.size >= pendingMax || this.#isClosed) return Promise.resolve(undefined);

    return new Promise((resolve) => {
      const done = (socket: Socket | undefined): void => {
        clearTimeout(timeout);
        this.#tickets.delete(ticket);
        resolve(socket);
      };
      const timeout = setTimeout(() => done(undefined), stepMsMax);
      this.#tickets.set(ticket, done);
    });
  }
}
