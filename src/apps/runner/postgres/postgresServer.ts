import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from 'pg';
import { ErrorTail, type ProcessGroup, processes, signal, spaceOf } from '../machine/index.ts';
import { int32, message, requestCodes } from './gate/wireMessages.ts';
import { queryMsMax, serverSilentMs, shutdownMsMax } from './limits.ts';
import type { PostgresHome } from './postgresHome.ts';
import {
  clientCheckSettings,
  logSettings,
  maintenanceOf,
  type Settings,
  sessionOptions,
  superuser,
} from './settings.ts';

/** One run of a PostgreSQL server. */
export class PostgresServer {
  readonly home: PostgresHome;
  readonly directory: string;
  /** The database in which the superuser works. */
  readonly maintenance: string;
  readonly #tail = new ErrorTail();
  readonly #fixed: Settings;
  #group: ProcessGroup | undefined;
  #client: Client | undefined;
  /** The settings of its role, and a text that changes with its file. */
  #ofRole: Settings = {};
  #text = '';
  readonly #diskBytes: number;
  #ofLog: Settings;
  /** Why it has exited; undefined while it runs. */
  ending: string | undefined;
  /** Resolves after its start, when it has exited. */
  ended: Promise<void> = Promise.resolve();
  /** When it last answered a query, and a new connection. */
  #answeredMs = Number.NEGATIVE_INFINITY;
  #acceptedMs = Number.NEGATIVE_INFINITY;
  #probe: Socket | undefined;

  /** `fixed`: settings that it keeps until it ends. */
  constructor(home: PostgresHome, directory: string, fixed: Settings = {}) {
    this.home = home;
    this.directory = directory;
    this.maintenance = maintenanceOf(home.record);
    this.#fixed = fixed;
    this.#diskBytes = spaceOf(home.folder.base).total;
    this.#ofLog = logSettings(this.#diskBytes, Number.POSITIVE_INFINITY);
  }

  async start(settings: Settings, onOutput: (text: string) => void): Promise<void> {
    await this.#write(settings);

    const append = (chunk: Buffer): void => {
      this.#tail.append(chunk);
      onOutput(String(chunk));
    };

    this.#group = await this.home.startServer(this.directory, this.#fixed, this.home.printTo({ append }));
    this.ended = this.#group.ended.then(({ text }) => {
      this.ending = this.#tail.explain(text, this.home.secretValues);
    });
  }

  /** Changes the settings of the running server. They take effect a moment later. */
  async configure(settings: Settings): Promise<void> {
    // The signal would end a server that has only just started.
    if (this.#textOf(settings) === this.#text || !this.isResponding) return;
    await this.#write(settings);
    this.#signal('SIGHUP');
  }

  /** Changes how much log the running server keeps. It starts with the maximum, which Infinity stands for. */
  keepLog(bytes: number): Promise<void> {
    this.#ofLog = logSettings(this.#diskBytes, bytes);
    return this.configure(this.#ofRole);
  }

  async #write(settings: Settings): Promise<void> {
    const text = this.#textOf(settings);
    const defaults = { ...this.#ofLog, ...clientCheckSettings(this.home.record.major) };
    await this.home.writeSettings(defaults, { ...this.#fixed, ...settings });

    this.#ofRole = settings;
    this.#text = text;
  }

  #textOf(settings: Settings): string {
    return JSON.stringify([this.#ofLog, settings]);
  }

  /** Returns the rows of a query as the superuser; undefined if the server does not answer. */
  async query<Row>(text: string, values?: string[]): Promise<readonly Row[] | undefined> {
    try {
      if (this.#client === undefined) {
        this.#client = await this.#login(this.maintenance, queryMsMax);
        this.#acceptedMs = performance.now();
      }

      const { rows } = await this.#client.query(text, values);
      this.#answeredMs = performance.now();
      this.#probeIfDue();
      return rows;
    } catch {
      // It starts, stops or hangs. Its log has the reason.
      this.#disconnect();
      return undefined;
    }
  }

  get isResponding(): boolean {
    const nowMs = performance.now();
    return nowMs - this.#answeredMs < serverSilentMs && nowMs - this.#acceptedMs < 2 * serverSilentMs;
  }

  /** Open sessions go on while the postmaster hangs. Any reply counts, also that there are too many clients. */
  #probeIfDue(): void {
    if (this.#probe?.destroyed === false || performance.now() - this.#acceptedMs < serverSilentMs) return;
    const probe = (this.#probe = this.home.connect());
    probe.on('error', () => probe.destroy()).write(message('', int32(requestCodes.tls)));
    probe.once('data', () => {
      this.#acceptedMs = performance.now();
      probe.destroy();
    });
  }

  /** Runs statements that may take long, in a session of the superuser. */
  async withSession<T>(database: string, use: (client: Client) => Promise<T>): Promise<T> {
    const client = await this.#login(database, 0);
    try {
      return await use(client);
    } finally {
      client.connection.stream.destroy();
    }
  }

  async #login(database: string, timeoutMs: number): Promise<Client> {
    const { Client } = (await import('pg')).default;
    const socket = this.home.connect();
    // The library would connect the socket itself.
    const client = new Client({
      user: superuser,
      database,
      ssl: false,
      stream: () => Object.assign(socket, { connect() {} }),
      options: sessionOptions('local'),
      connectionTimeoutMillis: queryMsMax,
      query_timeout: timeoutMs,
    });
    client.on('error', () => socket.destroy());

    await client.connect().catch((error: Error) => {
      socket.destroy();
      throw error;
    });

    return client;
  }

  #disconnect(): void {
    this.#probe?.destroy();
    this.#client?.connection.stream.destroy();
    this.#client = undefined;
  }

  /** A clean shutdown: the standbys get the whole log first. */
  async stop(): Promise<void> {
    this.#disconnect();
    if (this.#signal('SIGINT')) await Promise.race([this.#group?.ended, pause(shutdownMsMax, 0, { ref: false })]);
    await this.kill();
  }

  /** It writes no further log, so that it may still be able to follow another primary. */
  async kill(): Promise<void> {
    this.#disconnect();
    await this.#group?.kill();
  }

  /** Signals the postmaster alone. Returns false if there is none. */
  #signal(name: NodeJS.Signals): boolean {
    const all = this.#group?.membersIn(processes()).filter((one) => one.name === 'postgres') ?? [];
    const postmaster = all.find(({ parent }) => all.every(({ pid }) => pid !== parent));
    const pid = postmaster?.pid ?? this.#group?.id ?? 0;
    return pid > 0 && this.ending === undefined && signal(pid, name);
  }
}
