import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { splitAddress } from '../../../../foundation/base/index.ts';
import { joinStreams, type StreamOptions } from '../../../../foundation/network/index.ts';
import { type Database, holdsSessions, noPeer } from '../../../hosting/index.ts';
import { type DataLinks, type LinkRequest, linkPollMs, linkRetryMs, listen, tcpOptions } from '../../links/index.ts';
import { ownerOf } from '../databaseOwner.ts';
import { gateSessionsMax, gateWaitMs, heldSessionMsMax, loginMsMax } from '../limits.ts';
import { backupNameOf, isStandbyName, superuser } from '../settings.ts';
import { type Greeting, readGreeting, refuse } from './gateLogin.ts';
import { noPrimary, Session, type Upstream } from './session.ts';
import { int32, message, requestCodes, startupMessage } from './wireMessages.ts';

/** The way to the primary of a database. */
export interface GateRoute {
  readonly record: Database;
  /** The copy on this machine, if that is the primary. */
  readonly local: { connect(request: LinkRequest): Duplex | undefined } | undefined;
  /** Returns the copy of a peer, if that is on this machine. */
  readonly localCopyOf: (peer: string) => GateRoute['local'];
  /** The disk of the primary is nearly full. */
  readonly isFull: boolean;
}

export type AdminLogin = Record<'PGHOST' | 'PGPORT' | 'PGUSER' | 'PGPASSWORD' | 'PGSSLMODE', string>;

type Login = Greeting & { readonly kind: 'login' };

const host = '127.0.0.1';

/** A local port that checks passwords and leads to the primary of one database, wherever that is. */
export class Gate {
  readonly #name: string;
  readonly #links: DataLinks;
  readonly #sessions = new Set<Session>();
  /** The links of standbys and backups, with their terms. */
  readonly #adminLinks = new Map<Duplex, number>();
  #server: Server | undefined;
  #address: Promise<string> | undefined;
  /** The names in the URL that the application has got. */
  #owner: Database['owner'];
  #route: GateRoute | undefined;

  constructor(name: string, links: DataLinks) {
    this.#name = name;
    this.#links = links;
  }

  /** The URL for the application. */
  async url(owner: Database['owner']): Promise<string> {
    this.#owner = owner;

    const { role, database } = ownerOf({ name: this.#name, owner });
    return `postgres://${role}:${this.#links.secretFor(this.#purposeOf(role))}@${await this.#listen()}/${database}`;
  }

  /** The variables with which the programs of PostgreSQL log in as the superuser. */
  async adminLogin(): Promise<AdminLogin> {
    const PGPORT = String(splitAddress(await this.#listen()).port);
    const PGPASSWORD = this.#links.secretFor(this.#purposeOf(superuser));
    return { PGHOST: host, PGPORT, PGUSER: superuser, PGPASSWORD, PGSSLMODE: 'disable' };
  }

  /** Resolves when the primary runs. Throws if the signal comes first. */
  async whenReachable(signal: AbortSignal): Promise<void> {
    const upstream = await this.#dial('admin', Number.POSITIVE_INFINITY, () => signal.aborted);
    upstream?.link.destroy();
    signal.throwIfAborted();
  }

  /** Without a route the database does not run. Connections to the primary of another term break. */
  follow(route?: GateRoute): void {
    this.#route = route;
    const term = route?.record.term;
    for (const [link, linkTerm] of this.#adminLinks) if (linkTerm !== term) link.destroy();
    for (const session of this.#sessions) {
      if (session.upstream !== undefined && session.upstream.term !== term) session.abort();
      else session.moveIfIdle();
    }
  }

  close(): void {
    this.#server?.close();
  }

  #purposeOf(user: string): string {
    return `database ${this.#name} ${user}`;
  }

  #listen(): Promise<string> {
    if (this.#address !== undefined) return this.#address;
    const server = createServer(tcpOptions, (client) => void this.accept(client, 'gate'));
    server.maxConnections = gateSessionsMax;
    this.#server = server;
    return (this.#address = listen(server, host, 0));
  }

  /** `checker`: the one that knows the password of this client. */
  async accept(socket: Socket, checker: 'gate' | 'server'): Promise<void> {
    socket.on('error', () => socket.destroy());
    const timeout = setTimeout(() => socket.destroy(), loginMsMax);
    const greeting = await readGreeting(socket, checker === 'gate');
    clearTimeout(timeout);
    if (greeting === undefined) return;

    greeting.client.pause();
    if (greeting.kind === 'cancel') await this.#cancel(greeting.key, greeting.client);
    else await (checker === 'gate' ? this.#logIn(greeting) : this.#passLogin(greeting));
  }

  /** PG-14: the server trusts the superuser of the system, and the servers of a machine trust everyone. */
  async #passLogin({ client, version, parameters }: Login): Promise<void> {
    if (!this.#route?.record.hasImage) {
      client.end(noPrimary, () => client.destroy());
      return;
    }

    if (parameters.get('user') === superuser)
      return refuse(client, '28P01', `password authentication failed for user "${superuser}"`);
    if (parameters.has('replication'))
      return refuse(
        client,
        '42501',
        'a managed database offers no replication. That needs x-selfman: { store: false }',
      );
    if (this.#sessions.size >= gateSessionsMax) return refuse(client, '53300', 'sorry, too many clients already');

    await this.#beginSession(client, startupMessage(version, parameters));
  }

  async #logIn({ client, version, parameters, password }: Login): Promise<void> {
    const user = parameters.get('user') ?? '';
    const { role } = ownerOf({ name: this.#name, owner: this.#owner });
    if (![role, superuser].includes(user) || !this.#links.isSecretFor(this.#purposeOf(user), password))
      return refuse(client, '28P01', 'password authentication failed. Use the address in DATABASE_URL');

    const startup = startupMessage(version, parameters);
    if (user === superuser) return this.#joinAdmin(client, startup, parameters.get('application_name') ?? '');
    if (parameters.has('replication')) return refuse(client, '42501', 'applications may not use replication');
    if (this.#owner === undefined && (parameters.get('database') || user) !== role)
      return refuse(client, '3D000', `the only database here is ${role}`);

    await this.#beginSession(client, startup);
  }

  async #beginSession(client: Socket, startup: Buffer): Promise<void> {
    const gate = this;
    const session = new Session(client, startup, {
      dial: (waitMs) => this.#dial('client', waitMs, () => client.destroyed),
      get isMoving() {
        return gate.#route !== undefined && holdsSessions(gate.#route.record);
      },
      get fullText() {
        const { record, isFull } = gate.#route ?? {};
        return isFull
          ? `the disk of peer ${record!.primary} is nearly full, so the database accepts only reads. To delete data, run set default_transaction_read_only = off first`
          : '';
      },
    });
    this.#sessions.add(session);
    client.once('close', () => this.#sessions.delete(session));
    await session.begin();
  }

  async #joinAdmin(client: Socket, startup: Buffer, applicationName: string): Promise<void> {
    // A standby continues where it was. A base backup would start again.
    const options = { isResumable: isStandbyName(applicationName) };
    const standby = this.#route?.record.copies.find((peer) => backupNameOf(peer) === applicationName);
    const upstream = await (standby === undefined
      ? this.#dial('admin', gateWaitMs, () => client.destroyed, options)
      : this.#dialStandby(standby));
    if (upstream === undefined) {
      client.end(noPrimary, () => client.destroy());
      return;
    }

    const { link, term } = upstream;
    this.#adminLinks.set(link, term);
    link.once('close', () => this.#adminLinks.delete(link)).write(startup);
    joinStreams(client, link);
  }

  async #dialStandby(peer: string): Promise<Upstream | undefined> {
    const { record, localCopyOf } = this.#route!;
    const request = { purpose: 'backup', id: record.id, term: record.term } as const;
    const local = localCopyOf(peer);
    const link = local ? local.connect(request)?.pause() : await this.#links.dial(peer, request);
    return link && { link, term: record.term };
  }

  /** The client waits for the end of this connection, so that it cannot cancel its next statement. */
  async #cancel(key: Buffer, client: Socket): Promise<void> {
    const session = [...this.#sessions].find(({ clientKey }) => clientKey?.equals(key));
    const upstream = session?.upstream && (await this.#dial('admin', 0, () => false));
    if (upstream === undefined || !session!.beginCancellation()) {
      upstream?.link.destroy();
      client.destroy();
      return;
    }

    upstream.link.once('close', () => client.destroy()).resume();
    upstream.link.write(message('', int32(requestCodes.cancel), session!.serverKey!));
  }

  /** Waits for a primary. The time of a planned move does not count. */
  async #dial(
    purpose: LinkRequest['purpose'],
    waitMs: number,
    hasLeft: () => boolean,
    options?: StreamOptions,
  ): Promise<Upstream | undefined> {
    const beganMs = performance.now();
    let endMs = beganMs + waitMs;
    do {
      const route = this.#route;
      if (route === undefined || (purpose === 'client' && holdsSessions(route.record))) {
        if (route !== undefined) endMs = Math.min(beganMs + heldSessionMsMax, performance.now() + waitMs);
        await pause(linkPollMs);
        continue;
      }

      const { id, term } = route.record;
      const request = { purpose, id, term };
      const link = route.local
        ? route.local.connect(request)?.pause()
        : await this.#dialUntilNextTerm(route, request, options);
      if (link !== undefined) return { link, term };

      // A new primary accepts clients when it has a standby, or goes on alone.
      const { sync, isAlone, isWaiting, sleep } = route.record;
      const isOpening = purpose === 'client' && (sleep !== undefined || (sync === noPeer && !isAlone && !isWaiting));
      if (isOpening) endMs = Math.min(beganMs + heldSessionMsMax, performance.now() + waitMs);
      if (this.#route?.record.term === term) await pause(route.local || sleep ? linkPollMs : linkRetryMs);
    } while (performance.now() < endMs && !hasLeft());
    return undefined;
  }

  /** A former primary may never answer. */
  async #dialUntilNextTerm(
    { record }: GateRoute,
    request: LinkRequest,
    options?: StreamOptions,
  ): Promise<Duplex | undefined> {
    const isCurrent = (): boolean => this.#route?.record.term === request.term;
    let isDone = false;
    const dialled = this.#links.dial(record.primary, request, options).finally(() => void (isDone = true));
    while (!isDone && isCurrent()) await Promise.race([dialled, pause(linkPollMs)]);

    const link = isDone ? await dialled : undefined;
    if (isCurrent()) return link;

    void dialled.then((late) => late?.destroy());
    return undefined;
  }
}
