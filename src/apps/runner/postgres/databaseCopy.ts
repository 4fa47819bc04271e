import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { assert } from '../../../foundation/base/index.ts';
import { publish } from '../../../foundation/disk/index.ts';
import { joinStreams } from '../../../foundation/network/index.ts';
import {
  blockAllCommits,
  type Database,
  type DatabaseOrder,
  type DatabaseState,
  type DataOrder,
  drainSessionsMs,
  hasNamedStandby,
  holdsSessions,
  isClosing,
  isResting,
  isYielding,
  namesOf,
  RestoreFence,
  yieldSessionsMs,
} from '../../hosting/index.ts';
import {
  Alarm,
  busyServerPollMs,
  dataRetryMs,
  dataRetryMsMax,
  diskReserveBytes,
  msUntilPoll,
  replaceFile,
  StoreFolder,
  serverPollMs,
} from '../data/index.ts';
import type { LinkRequest } from '../links/index.ts';
import { logCleanupMs, spaceOf } from '../machine/index.ts';
import { DatabaseHold } from './backup/databaseHold.ts';
import {
  assertTransition,
  isDeposed,
  noCopy,
  type Phase,
  type PhaseOf,
  reportOf,
  type ServerRun,
} from './copyPhase.ts';
import {
  copyDirectory,
  createDirectory,
  DamageNote,
  hasDirectory,
  Promotion,
  removeExpired,
  retireOthers,
} from './dataDirectories.ts';
import { crowdedServer } from './gate/crowdedServer.ts';
import { ImageUpkeep } from './image/imageUpkeep.ts';
import { orderAgeMsMax, serverSilentMs, standbyExitsMax, standbyReplyMsMax } from './limits.ts';
import { limitLogOfStandby } from './logRetention.ts';
import { LostPages } from './lostPages.ts';
import { openHome } from './openHome.ts';
import type { DatabaseParts, PostgresHome } from './postgresHome.ts';
import { PostgresServer } from './postgresServer.ts';
import { PrimaryControl } from './primaryControl.ts';
import { Restorer } from './restore/restorer.ts';
import { type Settings, standbyNameOf, synchronousNames } from './settings.ts';
import { UnloggedReceiver } from './unlogged/unloggedReceiver.ts';
import { UnloggedSender } from './unlogged/unloggedSender.ts';

/** The messages by which a standby says that it can never follow its primary. */
const divergedPattern =
  /forked off current database|not a child of this server|not in this server's history|does not contain minimum recovery point|has already been removed|system identifier differs|of the primary is behind|ahead of the WAL flush position/;

/** The pause after a step whose successor is due at once. */
const noPause = 0;

/**
 * The copy of a database on this machine: a state machine that takes the role which the record gives to its peer. Only
 * `#supervise` changes the phase, one step at a time. A new order cancels the step in progress.
 */
export class DatabaseCopy {
  readonly #parts: DatabaseParts;
  readonly #folder: StoreFolder;
  readonly #promotion: Promotion;
  readonly #restorer: Restorer;
  readonly #hold: DatabaseHold;
  readonly #damage: DamageNote;
  readonly #lostPages: LostPages;
  readonly #sender: UnloggedSender;
  readonly #receiver = new UnloggedReceiver();
  /** Only for a database with an image. */
  readonly #upkeep: ImageUpkeep | undefined;
  readonly #fence = new RestoreFence();
  readonly #alarm = new Alarm();
  /** The connections to this server. */
  readonly #links = new Map<Duplex, LinkRequest['purpose']>();
  readonly #ended: Promise<void>;
  readonly #self: string;
  #order: DatabaseOrder;
  #orderedMs = Number.NEGATIVE_INFINITY;
  #phase: Phase = { kind: 'starting' };
  /** Cancels the work for an earlier term. */
  #work = new AbortController();
  /** The last failure, and their number since the copy was healthy. */
  #problem: string | undefined;
  #failures = 0;
  /** Why the files of this standby must be copied again; undefined while they are usable. */
  #copyReason: string | undefined;
  /** The last term in which this standby has received the timeline of the primary. */
  #followedTerm: number | undefined;
  #movingSinceMs: number | undefined;
  #tidiedMs = Number.NEGATIVE_INFINITY;
  #isOver = false;
  /** The server shuts down for a sleep, and would answer a client with an error. */
  #isFallingAsleep = false;
  /** When it has closed its clients, because a restored copy is about to replace it (PG-19). */
  #closedMs: number | undefined;

  constructor(parts: DatabaseParts, order: DatabaseOrder, { self }: DataOrder) {
    this.#parts = parts;
    this.#order = order;
    this.#self = self;
    this.#folder = new StoreFolder(parts.context.stores, order.record);
    this.#promotion = new Promotion(this.#folder.base);
    this.#restorer = new Restorer(parts);
    this.#hold = new DatabaseHold(parts);
    this.#damage = new DamageNote(this.#folder.base);
    this.#lostPages = new LostPages(parts);
    this.#sender = new UnloggedSender(parts);
    this.#upkeep = order.record.hasImage && new ImageUpkeep();

    // The server of an earlier runner may still use the files.
    this.#ended = parts.context.machine.isAlone.then(() => this.#supervise());
  }

  get state(): DatabaseState {
    const { record } = this.#order;
    const lostByPrimary = this.#lostPages.lossOfPrimary(record.term);
    const isSuspect = this.#lostPages.hasSuspects || this.#damage.reason !== undefined;

    return {
      ...reportOf(this.#phase, record),
      ...(this.#isFallingAsleep && { isOpen: false }),
      term: record.term,
      lineage: hasDirectory(this.#folder.own, record.lineage) ? record.lineage : noCopy.lineage,
      problem: this.#problem ?? noCopy.problem,
      ...(this.#order.spec?.isIdle &&
        this.#phase.kind === 'primary' &&
        this.#clientCount === 0 && { hasNoClients: true }),
      ...(lostByPrimary && { lostByPrimary }),
      ...(isSuspect && { isSuspect }),
      ...this.#sender.stateIn(record.term),
      ...(this.#closedMs !== undefined && { closedMs: this.#closedMs }),
      ...(record.hold && { hold: this.#hold.stateFor(this.#ledRecord) }),
      ...(this.#restorer.outcome && { restored: this.#restorer.outcome }),
    };
  }

  follow(order: DatabaseOrder): void {
    const before = this.#order;
    const { record, spec } = order;
    this.#order = order;
    this.#orderedMs = performance.now();

    const hasNewRole = record.term !== before.record.term || (spec === undefined) !== (before.spec === undefined);
    if (hasNewRole) this.#cancelWork();
    if (hasNewRole || order.version !== before.version || isResting(order) !== isResting(before)) this.#alarm.ring();

    this.#restorer.follow(record.restore?.peer === this.#self && spec ? order : undefined);
    this.#followClosing(record);
    if (isYielding(record) && !isYielding(before.record) && record.primary === this.#self) this.#beginYielding(record);
    this.#sender.follow(record);
    this.#receiver.follow(record);
    this.#fence.follow(order);
    if (this.#fence.isClosed) this.#closeClients();
    this.#hold.follow(this.#ledRecord, this.#clients);
    if (record.hold?.id !== before.record.hold?.id) this.#parts.context.changed();
  }

  /** The record, while this copy is its primary and accepts clients. */
  get #ledRecord(): Database | undefined {
    const { record } = this.#order;
    const phase = this.#phase;

    return phase.kind === 'primary' && phase.term === record.term && phase.control.state.isOpen ? record : undefined;
  }

  /** PG-22: its transactions get a moment to end. It is copied anew when it next is a standby. */
  #beginYielding({ damage }: Database): void {
    const { path, peer } = damage!;
    this.#log(
      `Handing over to ${peer}, because the file ${path} has lost pages here. Check the disk of ${this.#self}.`,
    );
    this.#damage.set(`its file ${path} has lost pages`);

    const closeClients = (): void => {
      if (isYielding(this.#order.record)) this.#closeClients();
    };
    setTimeout(closeClients, yieldSessionsMs).unref();
  }

  #followClosing(record: Database): void {
    if (!isClosing(record) || record.primary !== this.#self) this.#closedMs = undefined;
    else if (this.#closedMs === undefined) {
      this.#closeClients();

      // The last commit may lie in this very millisecond.
      this.#closedMs = Date.now() + 1;
      this.#parts.context.changed();
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#work.abort();
    this.#alarm.ring();
    await Promise.all([this.#ended, this.#restorer.stop()]);
  }

  /** Opens a connection to the server, if that has the right role in the term and may serve the request now. */
  connect({ purpose, term }: LinkRequest): Duplex | undefined {
    const { record } = this.#order;
    const phase = this.#phase;
    if (purpose === 'backup') {
      const isFollowing = phase.kind === 'standby' && phase.timeline !== undefined && record.term === term;
      return isFollowing && phase.run.lineage === record.lineage ? this.#openLink(phase.run, purpose) : undefined;
    }

    if (phase.kind !== 'primary' || phase.term !== term || record.term !== term) return undefined;

    // PG-6: standbys connect before clients, because their confirmation opens the database.
    const acceptsClients = phase.control.state.isOpen && !holdsSessions(record) && !this.#isCutOff(phase.control);
    const isClosed = this.#isFallingAsleep || isClosing(record) || this.#fence.isClosed;
    if (purpose === 'client' && (!acceptsClients || isClosed)) return undefined;

    // The pool of a superuser would also take the reserved connections, without which this copy cannot lead.
    if (purpose === 'client' && record.hasImage && this.#clientCount >= phase.control.sessionsMax)
      return crowdedServer();

    return this.#openLink(phase.run, purpose);
  }

  #openLink({ home }: ServerRun, purpose: LinkRequest['purpose']): Duplex {
    const link = home.connect();
    this.#links.set(link, purpose);
    if (purpose === 'client') this.#hold.onClient(link);

    return link.on('error', () => link.destroy()).once('close', () => this.#links.delete(link));
  }

  acceptorOf(request: LinkRequest): ((link: Duplex) => void) | undefined {
    if (request.purpose === 'unlogged') return this.#acceptorOfUnlogged(request);

    const server = this.connect(request);
    return server && ((link) => joinStreams(link, server));
  }

  #acceptorOfUnlogged({ term }: LinkRequest): ((link: Duplex) => void) | undefined {
    const { record } = this.#order;
    const phase = this.#phase;
    const isHeir = record.isMoving && record.term === term && record.sync === this.#self;

    return isHeir && phase.kind === 'standby' ? (link) => this.#receiver.accept(link, phase.run, term) : undefined;
  }

  #cancelWork(): void {
    this.#work.abort();
    this.#work = new AbortController();

    // These concerned the former primary. The files may be able to follow the new one, or must now lead.
    this.#failures = 0;
    this.#copyReason = undefined;

    for (const link of this.#links.keys()) link.destroy();
  }

  async #supervise(): Promise<void> {
    let reported: string | undefined;
    while (!this.#isOver) {
      const { signal } = this.#work;

      // The state changes by itself when the server stays silent.
      const reports = setInterval(() => this.#parts.context.changed(), serverSilentMs / 4);
      const pauseMs = await this.#step(this.#order, signal).catch((error: Error) => this.#fail(error, signal));
      clearInterval(reports);

      const text = JSON.stringify({ ...this.state, figures: undefined });
      if (text !== reported) this.#parts.context.changed();
      reported = text;

      await this.#alarm.pause(pauseMs);
    }
    await this.#endServer('stop');
  }

  /** Takes one step towards the order. Returns the pause before the next one. */
  async #step(order: DatabaseOrder, signal: AbortSignal): Promise<number> {
    const { record, spec } = order;
    const isPrimary = record.primary === this.#self;

    if (!isPrimary) this.#copyReason ??= this.#damage.reason;

    // A clean shutdown would add a checkpoint to the log, after which a former primary could not follow the new one.
    const isOutdated = this.#phase.run?.lineage !== record.lineage || isDeposed(this.#phase, record);
    if (isOutdated || this.#copyReason !== undefined) await this.#endServer('kill');

    // In a planned move the shutdown is clean, so the standbys get the whole log before one of them takes over.
    this.#movingSinceMs = record.isMoving && isPrimary ? (this.#movingSinceMs ?? performance.now()) : undefined;
    if (spec === undefined || this.#isDrained || this.#mayRest(order)) {
      this.#isFallingAsleep = isResting(order);
      await this.#endServer('stop').finally(() => (this.#isFallingAsleep = false));
      if (this.#mustSendUnlogged(order)) await this.#sender.send(order, signal);

      signal.throwIfAborted();
      this.#enter({ kind: 'stopped' });
      return dataRetryMsMax;
    }

    if (this.#startsLast(record)) return dataRetryMsMax;

    await this.#restartIfDue();

    const phase = this.#phase;
    const ending = phase.run?.server.ending;
    if (ending !== undefined) {
      if (!isPrimary && (this.#failures + 1) % standbyExitsMax === 0) this.#copyReason = 'the standby keeps failing';
      await this.#upkeep?.onEnd(phase.run!.server);
      throw new Error(`the server ended with ${ending}`);
    }

    switch (phase.kind) {
      case 'standby':
        return isPrimary ? this.#beginPromotion(phase, record, signal) : this.#standBy(phase);
      case 'promoting':
        return this.#promote(phase, record, signal);
      case 'primary':
        return this.#lead(phase, order);
      default:
        return this.#start(order, signal);
    }
  }

  /** PG-23: the role `stopped` lets the standby take over, so the unlogged tables go first. */
  #mustSendUnlogged({ spec, movesUnloggedTables = false }: DatabaseOrder): boolean {
    const isMoving = this.#movingSinceMs !== undefined && this.#order.record.isMoving;

    return movesUnloggedTables && spec !== undefined && isMoving && this.#phase.kind !== 'stopped';
  }

  /** A standby stops after its primary, so that it has the whole log, and either can follow the other. */
  #mayRest(order: DatabaseOrder): boolean {
    const phase = this.#phase;
    return isResting(order) && !(phase.kind === 'standby' && phase.timeline !== undefined);
  }

  /** A waking database opens without its other copies, which leave the processor to the application until then. */
  #startsLast({ sleep, primary, sync }: Database): boolean {
    return sleep !== undefined && this.#phase.kind === 'stopped' && primary !== this.#self && sync !== this.#self;
  }

  async #restartIfDue(): Promise<void> {
    const { run } = this.#phase;
    const reason = run && this.#upkeep?.takeRestartReason(run.home);
    if (reason === undefined) return;

    this.#log(`Restarting, because ${reason}.`);
    await this.#endServer('stop');
  }

  /** Returns the pause before the next attempt. */
  async #fail({ message }: Error, signal: AbortSignal): Promise<number> {
    await this.#endServer('kill');
    if (signal.aborted) return noPause;

    if (message !== this.#problem) this.#log(message);
    this.#problem = message;
    this.#enter({ kind: 'failed' });
    return Math.min(dataRetryMsMax, dataRetryMs * 2 ** this.#failures++);
  }

  async #start(order: DatabaseOrder, signal: AbortSignal): Promise<number> {
    const { record } = order;
    const { lineage, term } = record;
    const isPrimary = record.primary === this.#self;

    const home = await openHome(this.#parts, order, signal);
    if (this.#copyReason !== undefined || !hasDirectory(home.folder.own, lineage))
      await this.#makeDirectory(home, order, signal);
    await home.folder.prepare(home.uid);
    await this.#receiver.reset({ home, lineage }, signal);
    if (isPrimary) await this.#promotion.takeNew(record);
    else this.#checkRoom();

    // PG-1: a copy starts as a standby, unless it was promoted in this very term. So each term has its own timeline.
    const wasPromoted = isPrimary && this.#promotion.isOf(record);
    const standbySignal = join(home.pathOf(lineage), 'standby.signal');
    if (!wasPromoted && !existsSync(standbySignal)) await replaceFile(standbySignal, '', home.uid);

    // PG-5: a standby has this setting from its start, so no commit slips through after its promotion.
    const names = wasPromoted ? namesOf(record) : blockAllCommits;
    const upstream = isPrimary ? {} : await this.#upstream(home);

    signal.throwIfAborted();
    assert(term === this.#order.record.term, 'PG-1: a server starts only for the newest term that its peer has read');
    assert(wasPromoted || existsSync(standbySignal), 'PG-1: a copy that was not promoted starts as a standby');

    this.#log(
      wasPromoted
        ? `Starting as the primary, because this copy was promoted in term ${term}.`
        : `Starting as a standby, because this copy was not promoted in term ${term}.`,
    );
    const server = new PostgresServer(home, home.pathOf(lineage), wasPromoted ? {} : this.#upkeep?.standbySettings);
    const run = { home, server, lineage };
    await server.start({ synchronous_standby_names: synchronousNames(names), ...upstream }, (text) =>
      this.#onOutput(run, text),
    );
    void server.ended.then(() => this.#alarm.ring());

    if (wasPromoted) this.#enter({ kind: 'primary', run, term, control: new PrimaryControl(server, names) });
    else this.#enter({ kind: 'standby', run, timeline: undefined });
    return noPause;
  }

  #onOutput(run: ServerRun, text: string): void {
    if (this.#phase.kind !== 'primary') this.#upkeep?.onOutput(text);

    // A standby that is about to lead may have the only copy of some commits.
    const isFollowing = this.#phase.kind === 'standby' && this.#order.record.primary !== this.#self;
    if (isFollowing && this.#phase.run === run && divergedPattern.test(text))
      this.#copyReason = 'this copy cannot follow the log of the primary';
  }

  async #makeDirectory(home: PostgresHome, { record, bytes }: DatabaseOrder, signal: AbortSignal): Promise<void> {
    const { lineage, origin, primary } = record;
    const reason = this.#copyReason ?? 'this peer has no current copy';
    this.#copyReason = undefined;
    this.#enter({ kind: 'copying' });
    this.#parts.context.changed();

    if (primary !== this.#self) {
      await this.#parts.gate.whenReachable(signal);
      this.#log(`Copying the database from ${primary}, because ${reason}.`);

      // PG-22: a copy with pages that the primary has lost stays for its day.
      const hasFollowed = this.#followedTerm === record.term && !this.#lostPages.lossOfPrimary(record.term);
      await copyDirectory(home, { lineage, bytes, hasFollowed }, signal);
      this.#damage.clear();
    } else if (origin === 'new') {
      this.#log('Creating the database, because it is new.');
      if (record.hasImage) await Promotion.noteOrigin(home.folder, home.uid, record);
      await createDirectory(home, signal);
    } else if (origin !== '' && hasDirectory(home.folder.own, origin)) {
      this.#log('Continuing from this copy, because an operator gave up the last commits.');
      await publish(home.pathOf(origin), home.pathOf(lineage));
    } else {
      // An empty database must never take the place of one with data.
      throw new Error(`its files are missing in ${home.folder.own}`);
    }

    this.#enter({ kind: 'starting' });
  }

  /** A standby reaches the primary through the gate, so a failover changes none of its settings. */
  async #upstream(home: PostgresHome): Promise<Settings> {
    const { PGHOST, PGPORT, PGUSER, PGPASSWORD } = await home.primaryLogin();
    const login = `host=${PGHOST} port=${PGPORT} user=${PGUSER} password=${PGPASSWORD} sslmode=disable`;
    return { primary_conninfo: `${login} application_name=${standbyNameOf(this.#self)}` };
  }

  /** PG-4: the timeline that the standby itself receives is the proof that it follows. */
  async #standBy({ run }: PhaseOf<'standby'>): Promise<number> {
    this.#checkRoom();

    const query = "select nullif(received_tli, 0) as timeline from pg_stat_wal_receiver where status = 'streaming'";
    const rows = await run.server.query<{ timeline: number | null }>(query);
    const timeline = rows?.[0]?.timeline ?? undefined;
    this.#enter({ kind: 'standby', run, timeline });

    if (rows !== undefined) await this.#upkeep?.follow(run.server);

    const { record, primaryTimeline } = this.#order;
    const isAwaited = rows === undefined || !hasNamedStandby(record) || record.sleep !== undefined;
    if (timeline === undefined) return isAwaited ? busyServerPollMs : serverPollMs;

    if (timeline === primaryTimeline) {
      this.#followedTerm = record.term;
      void this.#checkFiles(run, this.#work.signal);
    }

    this.#onHealthy(run, record);
    await limitLogOfStandby(run.server, this.#order.bytes);
    return timeline === primaryTimeline ? msUntilPoll() : serverPollMs;
  }

  /** PG-18. It runs beside the steps, so that a promotion never waits for it. */
  async #checkFiles(run: ServerRun, signal: AbortSignal): Promise<void> {
    const path = await this.#lostPages.searchIfDue(run.server, signal);
    const isFollowing = !signal.aborted && this.#phase.run === run && this.#order.record.primary !== this.#self;

    if (path !== undefined && isFollowing) this.#damage.set(`its file ${path} has lost pages`);
    if (this.#lostPages.lossOfPrimary(this.#order.record.term)) this.#parts.context.changed();
  }

  /** The phase changes before the request. If its reply is lost, the server must still count as one that has led. */
  async #beginPromotion({ run }: PhaseOf<'standby'>, { term }: Database, signal: AbortSignal): Promise<number> {
    this.#log(`Promoting this copy, because it is the primary of term ${term}.`);
    this.#enter({ kind: 'promoting', run, term });
    await this.#receiver.install(run, term, signal);
    return noPause;
  }

  async #promote({ run, term }: PhaseOf<'promoting'>, record: Database, signal: AbortSignal): Promise<number> {
    assert(record.primary === this.#self && record.term === term, 'PG-2: only the primary of the record is promoted');

    const query = 'select case when pg_is_in_recovery() then pg_promote(false) end as "isPromoting"';
    const [row] = (await run.server.query<{ isPromoting: boolean | null }>(query)) ?? [];
    const hasLeftRecovery = row?.isPromoting === null;
    if (!hasLeftRecovery) return busyServerPollMs;

    await this.#receiver.finish(run, signal);
    if ((await this.#upkeep?.takeOver(run.server)) === false) return busyServerPollMs;

    // The note follows the promotion. After a crash between the two, the copy is promoted again, which loses nothing.
    await this.#promotion.note(record);
    this.#upkeep?.logRaisedLimits(run.server);
    this.#enter({ kind: 'primary', run, term, control: new PrimaryControl(run.server, blockAllCommits) });
    return noPause;
  }

  async #lead({ run, term, control }: PhaseOf<'primary'>, order: DatabaseOrder): Promise<number> {
    const { record } = order;
    assert(record.primary === this.#self && record.term === term, 'PG-2: only the primary of the record leads');

    const { folder, repository } = order.spec?.isTemporary ? {} : this.#parts.places;
    const places = { hasFolder: folder !== undefined, hasRepository: repository?.dueMs !== undefined };
    await this.#upkeep?.lead(run.server);
    await control.step(order, spaceOf(this.#folder.base).free, places);

    if (this.#isCutOff(control)) this.#closeClients();
    if (control.state.isOpen && run.server.ending === undefined) this.#onHealthy(run, record);
    if (control.isBusy(order)) return control.hasAdvanced ? noPause : busyServerPollMs;

    return control.isIdle ? msUntilPoll() : serverPollMs;
  }

  /** Without the records and without its standby, it cannot know whether another peer leads. Its data may be old. */
  #isCutOff({ syncSeenMs }: PrimaryControl): boolean {
    const nowMs = performance.now();
    const isSilent = hasNamedStandby(this.#order.record) && nowMs - syncSeenMs > standbyReplyMsMax;
    return isSilent && nowMs - this.#orderedMs > orderAgeMsMax;
  }

  /** Whether a planned move may stop the primary. */
  get #isDrained(): boolean {
    if (this.#movingSinceMs === undefined) return false;

    return this.#clientCount === 0 || performance.now() - this.#movingSinceMs > drainSessionsMs;
  }

  get #clientCount(): number {
    return this.#clients.length;
  }

  get #clients(): readonly Duplex[] {
    return [...this.#links].flatMap(([link, purpose]) => (purpose === 'client' ? [link] : []));
  }

  #checkRoom(): void {
    if (spaceOf(this.#folder.base).free < diskReserveBytes / 2) throw new Error('the disk is nearly full');
  }

  #onHealthy({ home, lineage }: ServerRun, record: Database): void {
    this.#failures = 0;
    this.#problem = undefined;
    if (performance.now() - this.#tidiedMs < logCleanupMs) return;
    this.#tidiedMs = performance.now();

    // A restore may have ended during this step.
    const newest = this.#order.record;
    retireOthers(home.folder.own, [lineage, newest.lineage, newest.restore?.lineage]);

    // Older files go only while two machines have all commits, if there are two.
    if (hasNamedStandby(record) || record.copies.length === 1) removeExpired(home.folder.own);
  }

  async #endServer(how: 'stop' | 'kill'): Promise<void> {
    const { run } = this.#phase;
    if (run === undefined) return;

    if (how === 'kill') this.#closeClients();
    await run.server[how]();

    this.#enter({ kind: 'starting' });
  }

  #closeClients(): void {
    for (const link of this.#clients) link.destroy();
  }

  #enter(phase: Phase): void {
    assertTransition(this.#phase, phase);
    this.#phase = phase;
  }

  #log(line: string): void {
    this.#parts.context.log(this.#order.record.name, Buffer.from(`${line}\n`));
  }
}
