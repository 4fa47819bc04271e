import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import {
  type Database,
  type DatabaseOrder,
  type DatabaseState,
  type DataOrder,
  drainSessionsMs,
  namesOf,
} from '../../../hosting/index.ts';
import { joinStreams } from '../../../network/index.ts';
import {
  busyServerPollMs,
  dataRetryMs,
  dataRetryMsMax,
  diskReserveBytes,
  logCleanupMs,
  orderAgeMsMax,
  serverPollMs,
  standbyExitsMax,
  standbyReplyMsMax,
} from '../../limits.ts';
import { Alarm } from '../dataContext.ts';
import type { LinkRequest } from '../dataLinks.ts';
import { renameDurably, replaceFile, StoreFolder, spaceOf } from '../storeFolder.ts';
import {
  copyDirectory,
  createDirectory,
  hasDirectory,
  Promotion,
  tidyDirectories,
  touchDirectory,
} from './dataDirectories.ts';
import { type DatabaseParts, PostgresHome } from './postgresHome.ts';
import { PostgresServer } from './postgresServer.ts';
import { PrimaryControl } from './primaryControl.ts';
import { Restorer } from './restorer.ts';
import { type Settings, standbyNameOf, synchronousNames } from './settings.ts';

/** The messages by which a standby says that it can never follow its primary. */
const divergedPattern =
  /forked off current database|not a child of this server|not in this server's history|has already been removed|system identifier differs|of the primary is behind|ahead of the WAL flush position/;

export const noCopy: DatabaseState = {
  lineage: '',
  term: 0,
  role: 'stopped',
  timeline: 0,
  standbys: [],
  confirmed: 0,
  isOpen: false,
  isFull: false,
  problem: '',
  figures: { bytes: 0, lag: {} },
};

/** A server with the record for which it was started or promoted. */
interface Running {
  readonly home: PostgresHome;
  readonly server: PostgresServer;
  readonly lineage: string;
  /** The term in which it leads or is being promoted; 0 for a standby. */
  leadsIn: number;
  control?: PrimaryControl;
  /** The timeline that it receives as a standby. */
  timeline: number;
}

/** The copy of a database on this machine. It takes the role that the record gives to its peer. */
export class DatabaseCopy {
  readonly #parts: DatabaseParts;
  readonly #folder: StoreFolder;
  readonly #promotion: Promotion;
  readonly #restorer: Restorer;
  readonly #alarm = new Alarm();
  /** The connections to this primary. The value is true for those of applications. */
  readonly #links = new Map<Duplex, boolean>();
  readonly #ended: Promise<void>;
  readonly #self: string;
  #order: DatabaseOrder;
  #orderedMs = 0;
  /** Cancels the work for an earlier term. */
  #work = new AbortController();
  #running: Running | undefined;
  #idleRole: 'stopped' | 'starting' | 'copying' | 'failed' = 'starting';
  #problem = '';
  #failures = 0;
  #mustCopy = false;
  #movingSinceMs: number | undefined;
  #tidiedMs = Number.NEGATIVE_INFINITY;
  #isOver = false;

  constructor(parts: DatabaseParts, order: DatabaseOrder, { self }: DataOrder) {
    this.#parts = parts;
    this.#order = order;
    this.#self = self;
    this.#folder = new StoreFolder(parts.context.stores, order.record);
    this.#promotion = new Promotion(this.#folder.base);
    this.#restorer = new Restorer(parts);
    this.#ended = parts.context.machine.isAlone.then(() => this.#supervise());
  }

  get state(): DatabaseState {
    const { lineage, term } = this.#order.record;
    const running = this.#running?.lineage === lineage ? this.#running : undefined;
    const isUp = running?.server.isResponding === true;
    const control = isUp && running.leadsIn === term ? running.control : undefined;
    const isStandby = isUp && running.leadsIn === 0;
    return {
      ...noCopy,
      term,
      lineage: hasDirectory(this.#folder.own, lineage) ? lineage : '',
      problem: this.#problem,
      role: control ? 'primary' : isStandby ? 'standby' : this.#running ? 'starting' : this.#idleRole,
      ...(isStandby ? { timeline: running.timeline } : control?.state),
      ...(this.#restorer.outcome && { restored: this.#restorer.outcome }),
    };
  }

  follow(order: DatabaseOrder, { backup }: DataOrder): void {
    const before = this.#order;
    this.#order = order;
    this.#orderedMs = performance.now();

    const { record, spec } = order;
    if (record.term !== before.record.term || (spec === undefined) !== (before.spec === undefined)) {
      this.#work.abort();
      this.#work = new AbortController();
      this.#failures = 0;
      this.#mustCopy = false;
      for (const link of this.#links.keys()) link.destroy();
      this.#alarm.ring();
    } else if (order.version !== before.version) this.#alarm.ring();

    this.#restorer.follow(record.restore?.peer === this.#self && spec ? order : undefined, backup);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#work.abort();
    this.#alarm.ring();
    await Promise.all([this.#ended, this.#restorer.stop()]);
  }

  /** Opens a connection to the server, if that is the primary of the term and may serve the request now. */
  connect({ purpose, term }: LinkRequest): Duplex | undefined {
    const { record } = this.#order;
    const { control, server, leadsIn } = this.#running ?? {};
    if (control === undefined || leadsIn !== term || record.term !== term) return undefined;

    const isClient = purpose === 'client';
    if (isClient && (!control.state.isOpen || record.isMoving || this.#isCutOff(control))) return undefined;

    const link = server!.connect();
    this.#links.set(link, isClient);
    return link.on('error', () => link.destroy()).once('close', () => this.#links.delete(link));
  }

  acceptorOf(request: LinkRequest): ((link: Duplex) => void) | undefined {
    const server = this.connect(request);
    return server && ((link) => joinStreams(link, server));
  }

  /** Without the records and without its standby, it cannot know whether another peer leads. Its data may be old. */
  #isCutOff({ syncSeenMs }: PrimaryControl): boolean {
    const nowMs = performance.now();
    const isSilent = this.#order.record.sync !== '' && nowMs - syncSeenMs > standbyReplyMsMax;
    return isSilent && nowMs - this.#orderedMs > orderAgeMsMax;
  }

  async #supervise(): Promise<void> {
    let reported = '';
    while (!this.#isOver) {
      const { signal } = this.#work;
      const pauseMs = await this.#step(this.#order, signal).catch((error: Error) => this.#fail(error, signal));
      const text = JSON.stringify({ ...this.state, figures: 0 });
      if (text !== reported) this.#parts.context.changed();
      reported = text;
      await this.#alarm.pause(pauseMs);
    }
    await this.#end('stop');
  }

  /** Returns the pause before the next attempt. */
  async #fail({ message }: Error, signal: AbortSignal): Promise<number> {
    await this.#end('kill');
    if (signal.aborted) return 0;
    if (message !== this.#problem) this.#parts.context.log(this.#order.record.name, Buffer.from(`${message}\n`));
    this.#idleRole = 'failed';
    this.#problem = message;
    return Math.min(dataRetryMsMax, dataRetryMs * 2 ** this.#failures++);
  }

  /** Takes one step towards the order. Returns the pause before the next one. */
  async #step(order: DatabaseOrder, signal: AbortSignal): Promise<number> {
    const { record, spec } = order;
    const isPrimary = record.primary === this.#self;
    const running = this.#running;
    const isDeposed = running !== undefined && running.leadsIn !== 0 && running.leadsIn !== record.term;
    if (running?.lineage !== record.lineage || isDeposed || this.#mustCopy) await this.#end('kill');
    this.#movingSinceMs = record.isMoving && isPrimary ? (this.#movingSinceMs ?? performance.now()) : undefined;

    if (spec === undefined || this.#isDrained) {
      await this.#end('stop');
      this.#idleRole = 'stopped';
      return dataRetryMsMax;
    }

    const ending = this.#running?.server.ending;
    if (ending !== undefined) {
      this.#mustCopy = !isPrimary && (this.#failures + 1) % standbyExitsMax === 0;
      throw new Error(`the server ended with ${ending}`);
    }

    if (this.#running === undefined) await this.#start(order, signal);
    return isPrimary ? this.#lead(this.#running!, order) : this.#standBy(this.#running!);
  }

  /** Whether a planned move may stop the primary. */
  get #isDrained(): boolean {
    if (this.#movingSinceMs === undefined) return false;
    return ![...this.#links.values()].includes(true) || performance.now() - this.#movingSinceMs > drainSessionsMs;
  }

  /** PG-1: a copy starts as a standby, unless it was promoted in this very term. */
  async #start(order: DatabaseOrder, signal: AbortSignal): Promise<void> {
    const { record } = order;
    const home = await PostgresHome.of(this.#parts, order);
    const isPrimary = record.primary === this.#self;
    if (this.#mustCopy || !hasDirectory(home.folder.own, record.lineage))
      await this.#makeDirectory(home, order, signal);
    await home.folder.prepare(home.uid);
    if (!isPrimary) this.#checkRoom();

    const directory = home.pathOf(record.lineage);
    const wasPromoted = isPrimary && this.#promotion.isOf(record);
    if (!wasPromoted) await replaceFile(join(directory, 'standby.signal'), '', home.uid);

    const server = new PostgresServer(home, directory);
    const running: Running = {
      home,
      server,
      lineage: record.lineage,
      leadsIn: wasPromoted ? record.term : 0,
      timeline: 0,
    };
    const names = wasPromoted ? namesOf(record) : [''];
    const upstream = isPrimary ? {} : await this.#upstream();
    signal.throwIfAborted();

    await server.start({ synchronous_standby_names: synchronousNames(names), ...upstream }, (text) => {
      const isFollowing = this.#running === running && this.#order.record.primary !== this.#self;
      if (running.leadsIn === 0 && isFollowing && divergedPattern.test(text)) this.#mustCopy = true;
    });

    if (wasPromoted) running.control = new PrimaryControl(server, names);
    this.#running = running;
  }

  async #makeDirectory(home: PostgresHome, { record, bytes }: DatabaseOrder, signal: AbortSignal): Promise<void> {
    const { lineage, origin, primary } = record;
    this.#idleRole = 'copying';
    this.#mustCopy = false;
    this.#parts.context.changed();

    if (primary !== this.#self) {
      await this.#parts.gate.whenReachable(signal);
      await copyDirectory(home, { lineage, bytes, login: await this.#parts.gate.adminLogin() }, signal);
    } else if (origin === 'new') await createDirectory(home, lineage, signal);
    else if (origin !== '' && hasDirectory(home.folder.own, origin))
      await renameDurably(home.pathOf(origin), home.pathOf(lineage));
    else throw new Error(`its files are missing in ${home.folder.own}`);

    this.#idleRole = 'starting';
  }

  /** A standby reaches the primary through the gate, so a failover changes none of its settings. */
  async #upstream(): Promise<Settings> {
    const { PGHOST, PGPORT, PGUSER, PGPASSWORD } = await this.#parts.gate.adminLogin();
    const login = `host=${PGHOST} port=${PGPORT} user=${PGUSER} password=${PGPASSWORD} sslmode=disable`;
    return { primary_conninfo: `${login} application_name=${standbyNameOf(this.#self)}` };
  }

  async #standBy(running: Running): Promise<number> {
    this.#checkRoom();
    const query = "select received_tli as timeline from pg_stat_wal_receiver where status = 'streaming'";
    const rows = await running.server.query<{ timeline: number }>(query);
    running.timeline = rows?.[0]?.timeline ?? 0;
    if (running.timeline === 0)
      return rows === undefined || this.#order.record.sync === '' ? busyServerPollMs : serverPollMs;

    this.#onHealthy(running, this.#order.record);
    return serverPollMs;
  }

  #checkRoom(): void {
    if (spaceOf(this.#folder.base).free < diskReserveBytes / 2) throw new Error('the disk is nearly full');
  }

  async #lead(running: Running, order: DatabaseOrder): Promise<number> {
    const { server, control } = running;
    if (control === undefined) {
      await this.#promote(running, order.record);
      return running.control === undefined ? busyServerPollMs : 0;
    }

    await control.step(order, spaceOf(this.#folder.base).free);
    if (this.#isCutOff(control)) for (const [link, isClient] of this.#links) if (isClient) link.destroy();
    if (control.state.isOpen && server.ending === undefined) this.#onHealthy(running, order.record);
    return control.isBusy(order) ? busyServerPollMs : serverPollMs;
  }

  /** PG-5: the settings of a standby name a server that does not exist, so its commits wait after the promotion. */
  async #promote(running: Running, record: Database): Promise<void> {
    running.leadsIn = record.term;
    const query = 'select case when pg_is_in_recovery() then pg_promote(false) end as "isPromoting"';
    const [row] = (await running.server.query<{ isPromoting: boolean | null }>(query)) ?? [];
    if (row?.isPromoting !== null) return;
    await this.#promotion.note(record);
    running.control = new PrimaryControl(running.server, ['']);
  }

  #onHealthy({ home, lineage }: Running, { sync }: Database): void {
    this.#failures = 0;
    this.#problem = '';
    if (sync === '' || performance.now() - this.#tidiedMs < logCleanupMs) return;
    this.#tidiedMs = performance.now();
    tidyDirectories(home, lineage);
  }

  async #end(how: 'stop' | 'kill'): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;

    for (const [link, isClient] of this.#links) if (isClient && how === 'kill') link.destroy();
    await running.server[how]();
    touchDirectory(running.home, running.lineage);
    this.#running = undefined;
    this.#idleRole = 'starting';
  }
}
