import { release, totalmem } from 'node:os';
import type { Apps } from '../../../apps/hosting/index.ts';
import type { Range } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import {
  type Context,
  component,
  type Handle,
  type InsideRequired,
  type Ref,
  type System,
} from '../../../foundation/component/index.ts';
import { featureLevel } from '../../../foundation/membership/index.ts';
import type { World } from '../../../foundation/world/index.ts';
import type { RealPlatform } from '../../../foundation/world/real/index.ts';
import type { Loops } from '../../../management/autopilot/index.ts';
import { version } from '../../../management/httpApi/index.ts';
import type { Figures, StoreUsers, UserDirectory } from '../../../redis/gateway/index.ts';
import { BridgeComponent, type PeerBridge } from '../../../sdk/client/index.ts';
import { type ChangeLog, makeState, type RowReader, type ScriptRunner } from '../../../store/state/index.ts';
import { type Lifecycle, PeerComponent, type PeerComponentInit, type PeerState } from '../../index.ts';
import { type ChannelAccess, embeddedChannel } from './embeddedChannel.ts';
import { reportMsMax } from './limits.ts';
import { RecordStore } from './recordStore.ts';
import type { EndReason } from './startupStatus.ts';

/** Parts and callbacks of the root component. */
export interface RootInit
  extends Omit<PeerComponentInit, 'redis' | 'version' | 'makeState' | 'gateway'>,
    LifecycleListener {
  readonly platform: RealPlatform;
  /** Missing in a system without passwords. */
  readonly users?: UserDirectory | undefined;
  /** The users of the stores of applications. */
  readonly stores?: StoreUsers | undefined;
  readonly changeLog: ChangeLog;
  readonly clientsMax: number;
  readonly figures: Figures;
}

/** Learns how a peer starts and ends. */
export interface LifecycleListener {
  readonly joined: (isFounding: boolean) => void;
  readonly ready: () => void;
  readonly startupStatus: (reason: string, isFinal: boolean) => void;
  readonly endReason: (endReason: EndReason) => void;
}

type ReplyTo<Event> = Event extends { readonly reply: Ref<infer Reply> } ? Reply : never;

/** The bridge from asynchronous code to the components of a running peer. */
export interface Root {
  /** Reaches the keys of users. */
  readonly bridge: PeerBridge;
  readonly recordBridge: PeerBridge;
  readonly records: RecordStore;
  /** The requests of the peer's ports, for `request` and `send`. `apps` replies only on a peer with a runner. */
  readonly lifecycle: InsideRequired<typeof Lifecycle>['emit'];
  readonly loops: InsideRequired<typeof Loops>['emit'];
  readonly apps: InsideRequired<typeof Apps>['emit'];
  /** Emits a request with these fields, and resolves with its reply. */
  request<Event extends { readonly reply: Ref<never> }>(
    emit: (event: Event) => void,
    fields: Omit<Event, 'reply'>,
  ): Promise<ReplyTo<Event>>;
  /** Emits a request that has no fields and no reply. */
  send(emit: () => void): void;
  state(): Promise<PeerState>;
  stop(): void;
}

/** Creates a peer, or a model with its ports. */
type CreatePeer = (context: Context<None, None>) => Handle<typeof PeerComponent.provides, None>;
type None = Record<never, never>;

/** Creates and starts the components of one peer on a real machine. */
export function machineRoot(system: System, init: RootInit): Root {
  return startRoot(system, init.platform.world, init, (context) => context.create(PeerComponent, peerInit(init)));
}

export function startRoot(system: System, world: World, listener: LifecycleListener, createPeer: CreatePeer): Root {
  let root: Root;
  const systemId = systemIdReader(
    () => root.state(),
    () => root.bridge.sleep(reportMsMax),
  );

  const definition = component('root', {
    setup: (context) => {
      let bridge!: PeerBridge;
      let recordBridge!: PeerBridge;
      const peer = createPeer(context);

      // A component emits only in its own handlers.
      const tasks = context.ref<() => void>((task) => task());
      const channels: ChannelAccess = {
        emit: context.attach(peer.provides.channels).emit,
        ref: (handler) => context.ref(handler),
        send: (task) => tasks.tell(task),
      };

      const listen = embeddedChannel.bind(undefined, channels);
      const users = context.create(BridgeComponent, { world, systemId, listen, hand: (made) => void (bridge = made) });
      const records = context.create(
        BridgeComponent,
        { world, hand: (made) => void (recordBridge = made) },
        { name: 'records' },
      );
      context.connect(peer.provides.access, users.requires.access);
      context.connect(peer.provides.records, records.requires.access);

      const loops = context.attach(peer.provides.loops).emit;
      const apps = context.attach(peer.provides.apps).emit;
      const { on, emit: lifecycle } = context.attach(peer.provides.lifecycle);
      on.joined(({ isFounding }) => listener.joined(isFounding));
      on.ready(listener.ready);
      on.trouble(({ reason, isFinal }) => listener.startupStatus(reason, isFinal));
      on.ended(({ kind, reason }) => listener.endReason(kind === 'left' ? { kind } : { kind, reason }));

      root = {
        bridge,
        recordBridge,
        records: new RecordStore(recordBridge),
        lifecycle,
        loops,
        apps,
        request: (emit, fields) =>
          new Promise((done) => tasks.tell(() => emit({ ...fields, reply: context.ref(done) } as never))),
        send: (emit) => tasks.tell(emit),
        state: () => root.request(lifecycle.report, {}),
        stop: () => handle.kill(),
      };
    },
  });

  const handle = system.create(definition);
  handle.start();
  return root!;
}

/** The id for resume tokens. A peer that stops reports no state any more, and ends the pause of its bridge. */
function systemIdReader(read: () => Promise<PeerState>, pause: () => Promise<void>): () => Promise<string> {
  let id = '';
  return async () => {
    const state = id === '' ? await Promise.race([read(), pause()]) : undefined;
    if (state && state.versions.level >= levelFor.boundIds) id = state.view?.systemId ?? '';
    return id;
  };
}

function peerInit(init: RootInit): PeerComponentInit {
  const { platform, users, stores, figures, clientsMax } = init;
  const redis = platform.clientAddress ?? '';
  const identity = {
    name: platform.identity.name,
    version,
    address: redis,
    platform: `${process.platform} ${release()} ${process.arch}`,
    processId: process.pid,
    usage: () => {
      const { heapUsed, external, rss } = process.memoryUsage();
      const { user, system } = process.cpuUsage();
      return {
        heapBytes: heapUsed + external,
        residentBytes: rss,
        peakBytes: process.resourceUsage().maxRSS * 1024,
        machineBytes: totalmem(),
        userSeconds: user / 1e6,
        systemSeconds: system / 1e6,
      };
    },
  };
  return {
    ...init,
    redis,
    version: { program: version, level: featureLevel },
    makeState: (cell: string, range: Range, storage: RowReader, scripts?: ScriptRunner) =>
      makeState({ storage, cell, range, scripts, changeLog: init.changeLog }),
    gateway: { users, stores, figures, clientsMax, identity },
  };
}
