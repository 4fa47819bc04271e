import { Apps, Hosting, type HostingInit, type Runner, StoreAccess } from '../apps/hosting/index.ts';
import { type Bytes, failure, levelFor, parse } from '../foundation/base/index.ts';
import { type Context, component, type InsideRequired, type Ref } from '../foundation/component/index.ts';
import {
  type Fact,
  firstMembers,
  foundingProtocol,
  isAboutVersions,
  type Membership,
  Overlay,
  type OverlayInit,
  overlayProtocol,
  PeersWithoutData,
  PeerVersions,
  type View,
} from '../foundation/membership/index.ts';
import { type Address, type Platform, patientClockOf } from '../foundation/world/index.ts';
import {
  Autopilot,
  type AutopilotInit,
  autopilotProtocol,
  Loops,
  Protection,
  type Settings,
  Symptoms,
} from '../management/autopilot/index.ts';
import { Channels, Gateway, type GatewayInit, ProgramRunner, pubsubProtocol } from '../redis/gateway/index.ts';
import {
  CellDirectory,
  type CellPolicy,
  type CellReport,
  type CellStatus,
  Cells,
  cellHint,
  cellProtocol,
  cellTopicPrefix,
  checkpointsIn,
  LocalReads,
  type MakeState,
  type Member,
  originLevelIn,
} from '../store/cell/index.ts';
import { accessProtocol } from '../store/command/index.ts';
import { EventualFigures, Relay, Router, relayProtocol, reservedKeys, StorePort } from '../store/router/index.ts';
import { stateRanges } from '../store/state/index.ts';
import { Absences } from './absences.ts';
import { HealthFacts } from './healthFacts.ts';
import { Lifecycle, type PeerState } from './lifecycle.ts';
import { hostingRestarts, upgradeCheckMs, waitForLeavingMs } from './limits.ts';
import { reasonToUpgrade } from './outdated.ts';

export interface PeerComponentInit {
  readonly platform: Platform;
  /** Address for Redis clients; empty if there is no Redis server. */
  readonly redis: Address;
  readonly http: Address;
  /** Failure domain; empty if unknown. */
  readonly zone: string;
  readonly host: string;
  /** Version of the program, and the feature level that it uses as soon as all peers support it. */
  readonly version: OverlayInit['version'];
  /** Whether the feature level must not rise yet, because an upgrade may still be reverted. */
  readonly isLevelHeld?: () => boolean;
  /**
   * False: this peer stores no data and only sends requests. It joins a system and never creates one. Default: true.
   */
  readonly holds?: boolean;
  /** Peers to join through. */
  readonly contacts: readonly Address[];
  /**
   * All peers in `contacts`, including this one, start with the same list and create a system together if there is
   * none.
   */
  readonly beginsTogether?: boolean;
  /**
   * If the folder is empty and there are no contacts, create a system at once, without waiting for calls from peers of
   * an existing one.
   */
  readonly isNew?: boolean;
  readonly policy: CellPolicy;
  /** Settings of the loops from the command line of this peer. */
  readonly loopOptions?: Partial<Settings>;
  readonly makeState: MakeState;
  readonly gateway: Omit<GatewayInit, 'world' | 'scripts' | 'storeAccess'>;
  /** Runs the instances of applications. Missing: this peer runs none. */
  readonly runner?: Runner | undefined;
  /** Called after the view or the version of a peer has changed. */
  readonly onPeers?: (view: View, versions: PeerState['versions']) => void;
  /** Counters of eventual writes, updated by this peer. */
  readonly eventual: EventualFigures;
}

export const protocols = {
  overlay: overlayProtocol,
  founding: foundingProtocol,
  cell: cellProtocol,
  access: accessProtocol,
  relay: relayProtocol,
  autopilot: autopilotProtocol,
  pubsub: pubsubProtocol,
} as const;

const provides = {
  /** The keys of users. */
  access: StorePort,
  /** The system's own records, which no user reaches. */
  records: StorePort,
  channels: Channels,
  loops: Loops,
  /** Only of a peer with a runner. */
  apps: Apps,
  lifecycle: Lifecycle,
} as const;
type PeerContext = Context<typeof provides, Record<never, never>>;

/** All components of a peer. The same assembly runs in production and in the simulator. */
export const PeerComponent = component('peer', {
  provides,
  setup: (context, init: PeerComponentInit) => void new Assembly(context, init),
});

class Assembly {
  readonly #context: PeerContext;
  readonly #init: PeerComponentInit;
  readonly #parts: Outside;
  readonly #membership: InsideRequired<typeof Membership>;
  readonly #cells = new CellDirectory();
  readonly #versions = new PeerVersions();
  readonly #absences = new Absences();
  readonly #withoutData = new PeersWithoutData();
  readonly #health = new HealthFacts();
  readonly #symptoms = new Symptoms();
  readonly #storeAccess = new StoreAccess();
  readonly #localReads = new LocalReads();
  readonly #scripts: ProgramRunner;
  #view: View | undefined;
  #replicaTarget: number | undefined;
  #status: InsideRequired<typeof CellStatus> | undefined;
  readonly #autopilot: ReturnType<typeof autopilotOf>;
  readonly #hosting: ReturnType<typeof hostingOf>;
  #isLeaving = false;
  #hasLeft = false;
  #isReady = false;

  constructor(context: PeerContext, init: PeerComponentInit) {
    this.#context = context;
    this.#init = init;
    this.#scripts = new ProgramRunner(init.platform.heap);
    this.#parts = outside(context, init);

    const { overlay, durability } = this.#parts;
    this.#autopilot = autopilotOf(context, init, this.#parts, {
      cells: this.#cells,
      symptoms: this.#symptoms,
      level: () => this.#versions.level,
      hasJoined: () => this.#status !== undefined,
      onSettings: ({ scriptBudgetMs }) => {
        this.#scripts.budgetMs = scriptBudgetMs;
      },
    });
    context.connect(this.#autopilot.provides.loops, context.inner.provides.loops);
    this.#hosting = hostingOf(context, init, this.#parts, {
      symptoms: this.#symptoms,
      storeAccess: this.#storeAccess,
      hasJoined: () => this.#status !== undefined,
      level: () => this.#versions.level,
    });
    this.#membership = context.attach(overlay.provides.membership);

    const { lifecycle } = context.provides;
    this.#membership.on.joined(({ isFounding, firstMembers }) => {
      const first = isFounding ? [{ id: idOf(init.platform), address: init.platform.address }] : firstMembers;
      this.#begin(this.#holds ? first : undefined);
      lifecycle.emit.joined({ isFounding });
      if (!this.#holds) this.#checkUpgrade();
    });

    this.#membership.on.trouble((trouble) => lifecycle.emit.trouble(trouble));
    this.#membership.on.view((view) => {
      this.#view = view;
      this.#absences.update(view, init.platform.world.clock.monotonicMs());
      const isKnown = (id: string): boolean => view.peers.some((peer) => peer.id === id);
      for (const facts of [this.#versions, this.#withoutData]) facts.removeStrangers(isKnown);
      for (const topic of this.#health.removeStrangers(view)) this.#membership.emit.forget({ topic });
      init.onPeers?.(view, this.#versions);
    });

    this.#membership.on.hint((fact) => {
      this.#versions.learn(fact);
      if (this.#view !== undefined && isAboutVersions(fact)) init.onPeers?.(this.#view, this.#versions);
      this.#withoutData.learn(fact);
      this.#health.learn(fact);
      this.#learn(fact);
      this.#readyIfServing();
    });

    context
      .attach(durability.provides.durability)
      .on.failed(({ reason }) => lifecycle.emit.ended({ kind: 'failed', reason }));
    lifecycle.on.leave(() => this.#leave());
    lifecycle.on.sayGoodbye(({ reply }) => this.#leaveAtOnce(reply));
    lifecycle.on.report(({ reply }) => this.#report(reply));

    lifecycle.on.publishHealth(({ bytes }) => this.#publishHealth(bytes));

    this.#forwardToCells();
    this.#serveClients();
  }

  /** Passes requests of operators to the cells, which exist only after the peer has joined. */
  #forwardToCells(): void {
    const { lifecycle } = this.#context.provides;

    lifecycle.on.endPause((request) => {
      if (this.#status !== undefined) this.#status.emit.endPause(request);
      else request.reply.tell(false);
    });

    lifecycle.on.pin((proposal) => {
      if (this.#status !== undefined) this.#status.emit.pin(proposal);
      else proposal.reply.tell({ kind: 'refused', reason: 'this peer has not joined a system yet' });
    });

    lifecycle.on.standDown(({ reply }) => {
      if (this.#status === undefined) reply.tell(false);
      else this.#status.emit.standDown({ reply });
    });

    lifecycle.on.setDrained((event) => this.#status?.emit.setDrained(event));

    lifecycle.on.rescue((proposal) => {
      if (this.#status !== undefined) this.#status.emit.rescue(proposal);
      else proposal.reply.tell(failure('this peer has not joined a system yet'));
    });
  }

  /** Starts the cells after the peer has joined or created a system. */
  #begin(genesis: readonly Member[] | undefined): void {
    const { platform, policy, makeState } = this.#init;
    const { connect } = this.#context;
    const { transport, relay, durability, overlay } = this.#parts;
    const self = { id: idOf(platform), address: platform.address };
    const { world } = platform;
    const cells = this.#context.create(Cells, {
      world,
      self,
      holds: this.#holds,
      genesis,
      makeState,
      scripts: this.#scripts,
      stateRanges,
      policy,
      localReads: this.#localReads,
      levels: {
        own: this.#init.version.level,
        isHeld: this.#init.isLevelHeld,
        raiseFormat: (format) => platform.identity.raiseFormat(format),
      },
    });
    connect(transport.provides.cell, cells.requires.network);
    connect(transport.provides.links, cells.requires.links);
    connect(relay.provides.access, cells.requires.access);
    connect(durability.provides.durability, cells.requires.durability);
    connect(overlay.provides.membership, cells.requires.membership);
    connect(cells.provides.status, this.#autopilot.requires.status);
    if (this.#hosting !== undefined) connect(cells.provides.status, this.#hosting.requires.status);
    this.#status = this.#context.attach(cells.provides.status);

    this.#status.on.replicaTarget(({ replicas }) => {
      this.#replicaTarget = replicas;
    });

    this.#status.on.vacated(() => this.#goodbye());
    this.#status.on.failed(({ reason }) => this.#context.provides.lifecycle.emit.ended({ kind: 'failed', reason }));

    // The cells did not exist yet when the overlay sent its first indications.
    this.#membership.emit.repeat();
    this.#readyIfServing();
  }

  /**
   * Accepts clients from the start. Until a cell is known their commands wait, and fail with an error after a timeout.
   */
  #serveClients(): void {
    const { connect, inner } = this.#context;
    const { transport, relay, listener, overlay } = this.#parts;
    const { platform, eventual } = this.#init;
    const { world } = platform;
    const common = {
      world: { ...world, clock: patientClockOf(world) },
      address: platform.address,
      localReads: this.#localReads,
      scripts: this.#scripts,
    };
    const router = this.#context.create(Router, { ...common, eventual });
    const storeAccess = this.#hosting && this.#storeAccess;
    const shared = { world, scripts: this.#scripts, storeAccess };
    const gateway = this.#context.create(Gateway, { ...this.#init.gateway, ...shared });
    connect(relay.provides.access, router.requires.network);
    connect(overlay.provides.membership, router.requires.membership);
    connect(router.provides.access, inner.provides.access);

    const own = { ...common, eventual: new EventualFigures(), keySpace: reservedKeys };
    const records = this.#context.create(Router, own, { name: 'records' });
    connect(relay.provides.access, records.requires.network);
    connect(overlay.provides.membership, records.requires.membership);
    connect(records.provides.access, inner.provides.records);
    connect(records.provides.access, this.#autopilot.requires.records);
    if (this.#hosting !== undefined) connect(records.provides.access, this.#hosting.requires.records);
    if (this.#hosting !== undefined) connect(router.provides.access, this.#hosting.requires.access);
    connect(router.provides.access, this.#autopilot.requires.access);
    connect(listener.provides.listener, gateway.requires.listener);
    connect(router.provides.access, gateway.requires.access);
    connect(records.provides.access, gateway.requires.records);
    connect(overlay.provides.membership, gateway.requires.membership);
    connect(transport.provides.pubsub, gateway.requires.pubsub);
    connect(gateway.provides.channels, inner.provides.channels);
  }

  #learn({ topic, version, bytes }: Fact): void {
    if (!topic.startsWith(cellTopicPrefix)) return;
    const parsed = parse(cellHint, bytes);
    if (!parsed.ok) return;
    const gone = this.#cells.learn(parsed.value, version);
    for (const cell of gone) this.#membership.emit.forget({ topic: cellTopicPrefix + cell });
  }

  /** Reports that the peer is ready after it has joined and knows a cell. It may hear of cells before it has joined. */
  #readyIfServing(): void {
    if (this.#isReady || this.#status === undefined || this.#cells.hints.length === 0) return;
    if (!this.#holds && this.#versions.level < levelFor.peersWithoutData) return;
    this.#isReady = true;
    this.#context.provides.lifecycle.emit.ready();
  }

  get #holds(): boolean {
    return this.#init.holds !== false;
  }

  /**
   * Checks which peers must be upgraded first, because leaders of older versions would store data on this peer. The
   * feature level rises after the upgrade.
   */
  #checkUpgrade(): void {
    const check = this.#context.ref(() => {
      if (this.#isReady || this.#view === undefined) return;
      const reason = reasonToUpgrade(this.#view, this.#cells.hints, this.#versions);
      if (reason === undefined) this.#checkUpgrade();
      else this.#context.provides.lifecycle.emit.trouble({ reason, isFinal: true });
    });
    this.#init.platform.world.timer.after(upgradeCheckMs, check);
  }

  #leaveAtOnce(reply: Ref<void>): void {
    if (this.#status === undefined || this.#hasLeft) return reply.tell();
    this.#hasLeft = true;
    this.#membership.emit.leave();
    this.#init.platform.world.timer.after(waitForLeavingMs, reply);
  }

  #leave(): void {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    this.#membership.emit.prepareToLeave();
  }

  /** Leaves the system after no cell needs this peer any more. */
  #goodbye(): void {
    if (!this.#isLeaving || this.#hasLeft) return;

    this.#hasLeft = true;
    this.#membership.emit.leave();

    // The goodbye is sent at the end of this turn. Shortly after, no other peer waits for a reply from this one.
    const ended = this.#context.ref(() =>
      this.#context.provides.lifecycle.emit.ended({ kind: 'left', reason: 'this peer has left its system' }),
    );
    this.#init.platform.world.timer.after(waitForLeavingMs, ended);
  }

  #publishHealth(bytes: Bytes): void {
    const { platform } = this.#init;
    this.#membership.emit.publish(this.#health.next(idOf(platform), bytes, platform.world.clock.wallMs()));
  }

  #report(reply: Ref<PeerState>): void {
    const tell = (replicas: readonly CellReport[]): void => {
      const view = this.#view;
      const cells = this.#cells.hints;
      const facts = { versions: this.#versions, absences: this.#absences, withoutData: this.#withoutData };
      reply.tell({ view, replicas, cells, replicaTarget: this.#replicaTarget, health: this.#health, ...facts });
    };
    if (this.#status === undefined) tell([]);
    else this.#status.emit.ask({ reply: this.#context.ref(tell) });
  }
}

type Outside = ReturnType<typeof outside>;

/** The components of the platform, and the overlay and the relay on top of them. */
function outside(context: PeerContext, init: PeerComponentInit) {
  const { platform, contacts, version, holds, redis, http, zone, host } = init;
  const transport = context.create(platform.transport(protocols));
  const durability = context.create(platform.durability);
  const listener = context.create(platform.listener);
  const addresses = { address: platform.address, redis, http };
  const self = { id: idOf(platform), name: platform.identity.name, ...addresses, zone, host };
  const start = {
    firstMembers: init.beginsTogether ? firstMembers(contacts.length, init.policy.replicas) : undefined,
    isWithoutCells: checkpointsIn(platform.world.storage)?.length === 0,
    listensFirst: init.isNew === false,
  };
  const overlay = context.create(Overlay, { world: platform.world, self, version, holds, contacts, start });
  context.connect(transport.provides.overlay, overlay.requires.network);
  context.connect(transport.provides.founding, overlay.requires.founding);
  context.connect(transport.provides.links, overlay.requires.links);
  context.connect(durability.provides.durability, overlay.requires.durability);

  const relay = context.create(Relay, { address: platform.address });
  context.connect(transport.provides.access, relay.requires.network);
  context.connect(transport.provides.relay, relay.requires.relay);
  context.connect(transport.provides.links, relay.requires.links);
  context.connect(overlay.provides.membership, relay.requires.membership);
  return { transport, relay, durability, listener, overlay };
}

/** Creates the loops of the peer. They run as soon as its cells exist. */
function autopilotOf(
  context: PeerContext,
  init: PeerComponentInit,
  parts: Outside,
  standing: Pick<AutopilotInit, 'cells' | 'symptoms' | 'level' | 'hasJoined' | 'onSettings'>,
) {
  const { platform, eventual, gateway, loopOptions = {}, version } = init;
  const { world, meter } = platform;
  const autopilot = context.create(Autopilot, {
    world,
    meter,
    protection: gateway.users?.protection ?? new Protection(),
    self: idOf(platform),
    ...standing,
    calls: () => eventual.calls,
    options: loopOptions,
    begunBy: () => (originLevelIn(world.storage) === undefined ? undefined : version.program),
  });
  context.connect(parts.transport.provides.autopilot, autopilot.requires.network);
  context.connect(parts.overlay.provides.membership, autopilot.requires.membership);
  return autopilot;
}

function hostingOf(
  context: PeerContext,
  { platform, runner }: PeerComponentInit,
  parts: Outside,
  standing: Pick<HostingInit, 'symptoms' | 'storeAccess' | 'level' | 'hasJoined'>,
) {
  if (runner === undefined) return undefined;

  const init = { world: platform.world, self: idOf(platform), runner, ...standing };
  // A fault in hosting must not stop the store.
  const hosting = context.create(Hosting, init, { supervise: { on: 'restart', ...hostingRestarts } });
  context.connect(parts.overlay.provides.membership, hosting.requires.membership);
  context.connect(hosting.provides.apps, context.inner.provides.apps);
  return hosting;
}

/** The id of a peer: its name and the incarnation of its disk. */
function idOf({ identity }: Platform): string {
  return `${identity.name}#${identity.incarnation}`;
}
