import { release } from 'node:os';
import type { LoopReport, Loops, Question, Settings } from '../../autopilot/index.ts';
import type { Range, Result } from '../../base/index.ts';
import type { CellPolicy, DataLoss, PinReply } from '../../cell/index.ts';
import { BridgeComponent, type PeerBridge } from '../../client/index.ts';
import { type Context, component, type InsideRequired, type Ref, type System } from '../../component/index.ts';
import type { Figures, StoreUsers, UserDirectory } from '../../gateway/index.ts';
import type { Apps, JobStatus, Runner, ServiceFigures } from '../../hosting/index.ts';
import { version } from '../../httpApi/index.ts';
import { featureLevel } from '../../membership/index.ts';
import type { EventualFigures } from '../../router/index.ts';
import { makeState, type RowReader } from '../../state/index.ts';
import type { RealPlatform } from '../../world/real/index.ts';
import { PeerComponent, type PeerState } from '../index.ts';
import { levelOfBoundIds, reportMsMax } from './limits.ts';
import { type RecordStore, recordStore } from './records/recordStore.ts';
import type { EndReason } from './startup.ts';

/** Parts and callbacks of the root component. */
export interface RootInit {
  readonly platform: RealPlatform;
  /** Who may log in; missing in a system without passwords. */
  readonly users?: UserDirectory | undefined;
  /** Runs the instances of applications; missing if this peer runs none. */
  readonly runner?: Runner | undefined;
  /** The stores of applications. */
  readonly stores?: StoreUsers | undefined;
  readonly clientsMax: number;
  readonly figures: Figures;
  readonly eventual: EventualFigures;
  readonly policy: CellPolicy;
  readonly loopOptions: Partial<Settings>;
  readonly contacts: readonly string[];
  readonly beginsTogether: boolean;
  readonly isNew: boolean;
  readonly holds: boolean;
  readonly http: string;
  readonly zone: string;
  readonly host: string;
  readonly joined: (isFounding: boolean) => void;
  readonly ready: () => void;
  readonly startupStatus: (reason: string, isFinal: boolean) => void;
  readonly endReason: (endReason: EndReason) => void;
}

/** Controls a running root component. */
export interface Hands {
  readonly bridge: PeerBridge;
  /** The system's own records. */
  readonly records: RecordStore;
  /** Number of writes that are not answered yet. */
  readonly openWrites: number;
  /** The state of the loops of this peer. */
  loops(): Promise<readonly LoopReport[]>;
  /** Why the loops of this peer do not do something. */
  explain(question: Question): Promise<readonly string[]>;
  /** The policy or the held loops have changed: the loops of this peer follow at once. */
  refreshLoops(): void;
  /** Only of a peer with a runner. */
  readonly apps: AppHands;
  report(): Promise<PeerState>;
  pin(cell: string): Promise<PinReply>;
  rescue(cell: string, consent: string | undefined): Promise<Result<DataLoss, string>>;
  leave(): void;
  /** Resolves after a peer without data has notified the others that it leaves. */
  sayGoodbye(): Promise<void>;
  /** Resolves after other peers lead the cells that this one led. True if it led any. */
  standDown(): Promise<boolean>;
  stop(): void;
}

interface RescueCall {
  readonly cell: string;
  readonly consent: string | undefined;
  readonly done: (dataLoss: Result<DataLoss, string>) => void;
}

/** Creates and starts the components of one peer on a real machine. */
export function machineRoot(system: System, init: RootInit): Hands {
  let [bridge, records]: (PeerBridge | undefined)[] = [];
  let leave: Ref<void> | undefined;
  let sayGoodbye: Ref<() => void> | undefined;
  let standDown: Ref<(hasLed: boolean) => void> | undefined;
  let report: Ref<(state: PeerState) => void> | undefined;
  let loops: LoopRefs | undefined;
  let apps: AppHands | undefined;
  let rescue: Ref<RescueCall> | undefined;
  let pin: Ref<{ cell: string; done: (reply: PinReply) => void }> | undefined;
  const state = (): Promise<PeerState> => new Promise((done) => report!.tell(done));
  const systemId = systemIdReader(state, () => bridge!.sleep(reportMsMax));
  const root = component('root', {
    setup: (context) => {
      const peer = context.create(PeerComponent, peerInit(init));
      const { world } = init.platform;
      const users = context.create(BridgeComponent, { world, systemId, hand: (made) => void (bridge = made) });
      const handRecords = (made: PeerBridge): void => void (records = made);
      const own = context.create(BridgeComponent, { world, hand: handRecords }, { name: 'records' });
      context.connect(peer.provides.access, users.requires.access);
      context.connect(peer.provides.records, own.requires.access);
      loops = loopRefs(context, context.attach(peer.provides.loops));
      apps = appHands(context, context.attach(peer.provides.apps));
      const life = context.attach(peer.provides.life);
      life.on.joined(({ isFounding }) => init.joined(isFounding));
      life.on.ready(init.ready);
      life.on.trouble(({ reason, isFinal }) => init.startupStatus(reason, isFinal));
      life.on.ended(({ kind, reason }) => init.endReason(kind === 'left' ? { kind } : { kind, reason }));
      leave = context.ref(life.emit.leave);
      sayGoodbye = context.ref((done) => life.emit.sayGoodbye({ reply: context.ref(done) }));
      standDown = context.ref((done) => life.emit.standDown({ reply: context.ref(done) }));
      pin = context.ref(({ cell, done }) => life.emit.pin({ cell, reply: context.ref(done) }));
      rescue = context.ref(({ done, ...wish }) => life.emit.rescue({ ...wish, reply: context.ref(done) }));
      report = context.ref((done) => life.emit.report({ reply: context.ref(done) }));
    },
  });
  const handle = system.create(root);
  handle.start();
  return {
    bridge: bridge!,
    records: recordStore(records!),
    get openWrites() {
      return bridge!.openWrites + records!.openWrites;
    },
    loops: async () => {
      const own = await new Promise<readonly LoopReport[]>((done) => loops!.report.tell(done));
      return init.runner === undefined ? own : [...own, ...(await apps!.loops())];
    },
    explain: (question) => new Promise((done) => loops!.explain.tell({ question, done })),
    refreshLoops: () => loops!.refresh.tell(),
    apps: apps!,
    report: state,
    pin: (cell) => new Promise((done) => pin!.tell({ cell, done })),
    rescue: (cell, consent) => new Promise((done) => rescue!.tell({ cell, consent, done })),
    leave: () => leave!.tell(),
    sayGoodbye: () => new Promise((done) => sayGoodbye!.tell(done)),
    standDown: () => new Promise((done) => standDown!.tell(done)),
    stop: () => handle.kill(),
  };
}

/** The id for resume tokens. A peer that stops reports no state any more, and ends the pause of its bridge. */
function systemIdReader(read: () => Promise<PeerState>, pause: () => Promise<void>): () => Promise<string> {
  let id = '';
  return async () => {
    const state = id === '' ? await Promise.race([read(), pause()]) : undefined;
    if (state && state.versions.level >= levelOfBoundIds) id = state.view?.systemId ?? '';
    return id;
  };
}

type LoopRefs = ReturnType<typeof loopRefs>;

/** References by which code outside of the components asks the loops. */
function loopRefs(
  context: Pick<Context<Record<never, never>, Record<never, never>>, 'ref'>,
  { emit }: InsideRequired<typeof Loops>,
) {
  return {
    report: context.ref((done: (reports: readonly LoopReport[]) => void) => emit.report({ reply: context.ref(done) })),
    explain: context.ref(({ question, done }: { question: Question; done: (lines: readonly string[]) => void }) =>
      emit.explain({ question, reply: context.ref(done) }),
    ),
    refresh: context.ref(() => emit.refresh()),
  };
}

/** Controls the applications of a peer. */
export interface AppHands {
  /** Something has changed: looks at once. */
  look(): void;
  /** Resolves when the instances of this peer run elsewhere, or cannot. */
  leave(): Promise<void>;
  figures(): Promise<readonly ServiceFigures[]>;
  jobs(): Promise<readonly JobStatus[]>;
  /** The state of the loops that decide about applications. */
  loops(): Promise<readonly LoopReport[]>;
}

function appHands(
  context: Pick<Context<Record<never, never>, Record<never, never>>, 'ref'>,
  { emit }: InsideRequired<typeof Apps>,
): AppHands {
  const look = context.ref(() => emit.look());
  const leave = context.ref((done: () => void) => emit.leave({ reply: context.ref(done) }));
  const figures = context.ref((done: (all: readonly ServiceFigures[]) => void) =>
    emit.figures({ reply: context.ref(done) }),
  );
  const jobs = context.ref((done: (all: readonly JobStatus[]) => void) => emit.jobs({ reply: context.ref(done) }));
  const loops = context.ref((done: (reports: readonly LoopReport[]) => void) =>
    emit.loops({ reply: context.ref(done) }),
  );
  return {
    loops: () => new Promise((done) => loops.tell(done)),
    look: () => look.tell(),
    leave: () => new Promise((done) => leave.tell(done)),
    figures: () => new Promise((done) => figures.tell(done)),
    jobs: () => new Promise((done) => jobs.tell(done)),
  };
}

function peerInit({
  runner,
  stores,
  platform,
  contacts,
  beginsTogether,
  isNew,
  holds,
  policy,
  loopOptions,
  http,
  zone,
  host,
  users,
  figures,
  eventual,
  clientsMax,
}: RootInit) {
  const redis = platform.clientAddress ?? '';
  return {
    platform,
    redis,
    http,
    zone,
    host,
    version: { program: version, level: featureLevel },
    contacts,
    beginsTogether,
    isNew,
    holds,
    policy,
    loopOptions,
    runner,
    makeState: (cell: string, range: Range, storage: RowReader) => makeState({ storage, cell, range }),
    eventual,
    gateway: {
      users,
      stores,
      figures,
      clientsMax,
      identity: {
        name: platform.identity.name,
        version,
        address: redis,
        platform: `${process.platform} ${release()} ${process.arch}`,
        processId: process.pid,
      },
    },
  };
}
