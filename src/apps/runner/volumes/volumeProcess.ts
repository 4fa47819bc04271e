import { type ChildProcess, spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { shellWord } from '../../../foundation/base/index.ts';
import {
  absentVolume,
  pointBytesOf,
  type Volume,
  type VolumeOrder,
  type VolumeState,
  volumesMax,
} from '../../hosting/index.ts';
import {
  type AttachOrder,
  type BlockOrder,
  type BlockReport,
  type BlockSettings,
  type CopiesOrder,
  heartbeatMs,
  missedHeartbeatsMax,
  spareName,
  transfersMax,
} from '../blocks/index.ts';
import type { DataContext } from '../data/index.ts';
import type { ChildSockets, TrustedPeers } from '../links/index.ts';
import { remove } from '../machine/index.ts';
import { restartMs, spareThreads } from './limits.ts';
import { MountPlaces } from './mounts/mountPlaces.ts';
import { environmentWith } from './mounts/shell.ts';
import { asIoFlusher } from './mounts/systemCalls.ts';

const program = fileURLToPath(new URL('../blocks/main.js', import.meta.url));

/**
 * VOL-9: the last process of a mount namespace unmounts its file systems, and would wait for itself. So the volume process
 * has a namespace that the mounts of volumes do not reach. The lock makes it wait for the end of the one before.
 */
const launchScript = `mount --no-mtab --make-private "$(stat --format %m "$mounts")"
exec flock --no-fork "$stores" perl -e ${shellWord(asIoFlusher)} "$@"`;

/**
 * glibc reuses the memory of buffers up to the first size, because new pages cost as much as their encryption. Free
 * memory beyond the second size goes back to the kernel.
 */
const allocatorSettings = { MALLOC_MMAP_THRESHOLD_: String(2 * 2 ** 20), MALLOC_TRIM_THRESHOLD_: String(32 * 2 ** 20) };

/** A device that the volume process shows as a file, in its own mount namespace. */
export interface AttachedDevice {
  readonly path: string;
  readonly pid: number;
  /** Never resolves after a failure. */
  readonly attached: Promise<void>;
  disconnect(): void;
  /** Waits until the kernel has let go of the device, and disconnects it after this time. */
  release(waitMs: number): Promise<void>;
}

type DeviceReport = Extract<BlockReport, { readonly path: string }>;

/** The runner's side of the volume process. It runs while this peer has a copy, and starts again if it ends or hangs. */
export class VolumeProcess {
  readonly places: MountPlaces;
  readonly #context: DataContext;
  readonly #sockets: ChildSockets;
  readonly #keys: string;
  /** By the path of a device. */
  readonly #listeners = new Map<string, (report: DeviceReport) => void>();
  /** By id. */
  readonly #copies = new Map<string, { readonly order: VolumeOrder; readonly onChange: () => void }>();
  /** By id: the callers that wait for `judged`. */
  readonly #judgements = new Map<string, (isShared: boolean) => void>();
  #states: Readonly<Record<string, VolumeState>> = {};
  #peers: TrustedPeers = {};
  #child: ChildProcess | undefined;
  #isSupervised = false;
  #isOrderPending = false;
  #missedHeartbeats = 0;
  /** Why the last process has ended. */
  #problem: string | undefined;

  /** `keys`: the folder with those for TLS; empty without TLS. */
  constructor(context: DataContext, sockets: ChildSockets, keys: string) {
    this.places = new MountPlaces(context.stores);
    this.#context = context;
    this.#sockets = sockets;
    this.#keys = keys;
  }

  stateOf(id: string): VolumeState {
    return this.#states[id] ?? absentVolume(this.#problem);
  }

  /** The bytes that the restore points of all primaries here would give back. */
  get pointBytes(): number {
    return Object.values(this.#states).reduce((sum, state) => sum + pointBytesOf(state), 0);
  }

  trust({ admission, authority }: TrustedPeers): void {
    this.#peers = { admission, authority };
    this.#scheduleOrder();
  }

  /** Runs the copy of a volume, or passes on its new order. `onChange` is called when its role or term has changed. */
  follow(self: string, order: VolumeOrder, onChange: () => void): void {
    this.#copies.set(order.record.id, { order, onChange });
    this.#scheduleOrder();

    if (!this.#isSupervised) void this.#supervise(self);
  }

  /** Resolves when the files of a copy are closed. */
  async drop(id: string): Promise<void> {
    this.#copies.delete(id);
    this.#scheduleOrder();

    while (id in this.#states) await pause(restartMs / 10);
    if (this.#copies.size > 0) return;

    this.#child?.kill('SIGKILL');
    await remove(join(this.#context.stores, spareName));
  }

  /** `onLost` is called when the device fails, or has ended. */
  attach(
    { id, term }: Volume,
    view: Pick<AttachOrder, 'source' | 'point'>,
    onLost: (problem: string) => void,
  ): AttachedDevice {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error('the volume process does not run');

    const path = this.places.newDeviceFile();
    const resolvers: Partial<Record<DeviceReport['kind'], () => void>> = {};
    const when = (kind: DeviceReport['kind']) => new Promise<void>((resolve) => void (resolvers[kind] = resolve));
    const detached = when('detached');
    const disconnect = (): void => this.#send({ kind: 'disconnect', path });

    this.#listeners.set(path, ({ kind, problem = 'its device has ended' }) => {
      resolvers[kind]?.();
      if (kind !== 'attached') onLost(problem);
    });
    this.#send({ kind: 'attach', id, term, ...view, path });

    const release = async (waitMs: number): Promise<void> => {
      rmSync(path, { force: true });
      await Promise.race([detached, pause(waitMs, undefined, { ref: false })]);

      disconnect();
      this.#listeners.delete(path);
    };
    return { path, pid, attached: when('attached'), disconnect, release };
  }

  /** The state of the volume shows the result. */
  takePoint({ id, term }: Volume, point: string): void {
    this.#send({ kind: 'point', id, term, point });
  }

  /** VOL-14: returns whether most copies have the errors of the last trial. `signal` must abort when the copy closes. */
  judge({ id, term }: Volume, isMountable: boolean, signal: AbortSignal): Promise<boolean> {
    return new Promise<boolean>((resolve, reject) => {
      signal.throwIfAborted();
      signal.addEventListener('abort', () => reject(signal.reason));

      this.#judgements.set(id, resolve);
      this.#send({ kind: 'judge', id, term, isMountable });
    }).finally(() => this.#judgements.delete(id));
  }

  async #supervise(self: string): Promise<void> {
    this.#isSupervised = true;
    await this.#context.machine.isAlone;

    while (this.#copies.size > 0) {
      const problem = `the volume process ${await this.#run(self).catch(({ message }: Error) => `cannot start: ${message}`)}`;
      this.#problem = this.#copies.size > 0 ? problem : undefined;
      this.#child = undefined;
      this.#onStates({});

      for (const [path, listener] of this.#listeners) listener({ kind: 'detached', path, problem });
      await pause(restartMs);
    }

    this.#problem = undefined;
    this.#isSupervised = false;
  }

  /** Returns how the process has ended. */
  async #run(self: string): Promise<string> {
    const { machine, stores } = this.#context;
    await this.places.prepare(machine);

    const settings: BlockSettings = { self, stores, keys: this.#keys };
    const node = [process.execPath, '--max-semi-space-size=1', program, JSON.stringify(settings)];
    const threads = volumesMax + transfersMax + spareThreads;
    const child = spawn(
      'unshare',
      ['--mount', '--propagation', 'slave', '/bin/sh', '-euc', launchScript, 'sh', ...node],
      {
        env: {
          ...process.env,
          ...allocatorSettings,
          ...environmentWith({ stores, mounts: this.places.folder, UV_THREADPOOL_SIZE: threads }),
        },
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      },
    );

    this.#child = child.on('message', (report: BlockReport) => this.#child === child && this.#onReport(report));
    this.#sockets.attach(child);
    this.#scheduleOrder();

    this.#missedHeartbeats = 0;
    const heartbeats = setInterval(() => this.#beat(), heartbeatMs);

    return new Promise<string>((resolve, reject) => {
      child.on('error', (error) => child.pid === undefined && reject(error));
      child.once('exit', (code, signal) => resolve(`has ended (${signal ?? `exit code ${code}`})`));
    }).finally(() => clearInterval(heartbeats));
  }

  /** A process that waits for a dead disk outlives the signal, so its copies count as failed at once. */
  #beat(): void {
    this.#send({ kind: 'heartbeat' });
    if (++this.#missedHeartbeats <= missedHeartbeatsMax) return;

    this.#problem = 'the volume process does not answer';
    this.#onStates({});
    this.#child?.kill('SIGKILL');
  }

  #onReport(report: BlockReport): void {
    this.#missedHeartbeats = 0;
    this.#problem = undefined;

    switch (report.kind) {
      case 'states':
        return report.states && this.#onStates(report.states);
      case 'judged':
        return this.#judgements.get(report.id)?.(report.isShared);
      case 'log':
        return this.#context.log(report.name, Buffer.from(`${report.line}\n`));
      case 'connect':
      case 'use':
        return this.#sockets.onRequest(report);
      default:
        return this.#listeners.get(report.path)?.(report);
    }
  }

  #onStates(states: Readonly<Record<string, VolumeState>>): void {
    const before = this.#states;
    this.#states = states;

    for (const [id, { onChange }] of this.#copies)
      if (states[id]?.isOpen !== before[id]?.isOpen || states[id]?.term !== before[id]?.term) onChange();
    this.#context.changed();
  }

  /** The changes of one turn go together. */
  #scheduleOrder(): void {
    if (this.#isOrderPending) return;

    this.#isOrderPending = true;
    queueMicrotask(() => {
      this.#isOrderPending = false;
      this.#send(this.#order);
    });
  }

  get #order(): CopiesOrder {
    const volumes = [...this.#copies.values()].map(({ order }) => order);

    return { kind: 'copies', volumes, token: this.#context.links.secretFor('volumes'), peers: this.#peers };
  }

  #send(order: BlockOrder): void {
    if (this.#child?.connected) this.#child.send(order, () => undefined);
  }
}
