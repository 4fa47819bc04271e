import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { type Duplex, PassThrough } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { assert, attempt } from '../../../../foundation/base/index.ts';
import type { Container, Endpoint } from '../../../hosting/index.ts';
import { loadDump, mysqlMethod, pendingDumps } from '../../folders/index.ts';
import type { TcpRouter, TcpTarget } from '../../links/index.ts';
import {
  clientsInNetworkOf,
  ErrorTail,
  type Machine,
  type Print,
  type ProcessGroup,
  processes,
  type Terminal,
} from '../../machine/index.ts';
import type {
  CheckRequest,
  ContainerTask,
  ExecuteOptions,
  OnCheck,
  Variables,
  VolumeUser,
  Workload,
  WorkloadEntry,
  WorkloadInit,
  WorkloadStart,
} from '../../workload/index.ts';
import { secretValuesOf } from '../../workload/index.ts';
import { Bundle, bundleName, stagedRoot } from './bundle.ts';
import { runContainerChecks } from './containerChecks.ts';
import { containerVariables, imageVariables, stopSignalOf, wordsOf } from './containerProcess.ts';
import { userIn } from './imageFiles.ts';
import type { UnpackedImage } from './images/unpackedImage.ts';
import { callerPollMs, startingCheckMs, trialProbeMs } from './limits.ts';
import { isContainerAddress, nameServerAddress } from './network/addresses.ts';
import { hostnameOf } from './network/addressTable.ts';
import { ContainerPorts } from './network/containerPorts.ts';
import type { OpenPorts } from './network/directRoutes.ts';
import { PrivateNetwork, resolverSettings } from './network/privateNetwork.ts';
import type { Member, ServiceSwitch } from './network/serviceSwitch.ts';
import { newContainerId, type Runc } from './runc.ts';
import { notesOnLimits, runtimeSpecOf } from './runtimeSpec.ts';
import { pathOf } from './tools.ts';

export interface ContainerHost {
  readonly machine: Machine;
  readonly runc: Runc;
  readonly serviceSwitch: ServiceSwitch;
  readonly router: TcpRouter;
  /** Passes on a connection that a container has made to a service. */
  route(socket: Socket, from: ContainerWorkload, kind: Endpoint['kind'], target: TcpTarget): void;
}

const initPath = '/dev/init';
const killedCode = 137;

/** One start of a container. */
export class ContainerWorkload implements Workload, Member, VolumeUser {
  readonly container = this;
  readonly task: ContainerTask;
  readonly init: WorkloadInit;
  readonly variables: Variables;
  readonly network: PrivateNetwork;
  readonly #id = newContainerId();
  readonly #host: ContainerHost;
  readonly #image: UnpackedImage;
  readonly #settings: Container;
  readonly #bundle: Bundle;
  readonly #ports: ContainerPorts;
  readonly #udpFlows = new Set<Duplex>();
  readonly #hostsFile: string;
  #hostsText: string | undefined;
  #address: string | undefined;
  #group: ProcessGroup | undefined;
  #portTimer: NodeJS.Timeout | undefined;
  /** The restored dumps that it has to load, by their volumes. */
  #dumps = new Map<string, string>();
  #isWithdrawn = false;
  speaksHttp = false;
  fault: string | undefined;

  constructor(task: ContainerTask, image: UnpackedImage, init: WorkloadInit, host: ContainerHost) {
    this.task = task;
    this.init = init;
    this.variables = containerVariables(task, init.services);
    this.#host = host;
    this.#image = image;
    this.#settings = task.container;
    this.#ports = new ContainerPorts(task.container, host.machine.changed);

    this.#bundle = new Bundle(join(init.folder, bundleName), image);
    this.#hostsFile = this.#bundle.addText('/etc/hosts', '');
    this.#bundle.addText('/etc/hostname', `${this.#hostname}\n`);
    this.#bundle.addText('/etc/resolv.conf', resolverSettings(nameServerAddress, task.container));

    this.network = new PrivateNetwork();
    this.network.onBroken = () => {
      this.fault = 'its network has failed';
      void this.#group?.end(task.stopMs);
    };
  }

  get release(): string {
    return this.init.release;
  }

  get secretValues(): readonly string[] {
    return secretValuesOf(this.task, this.init.services);
  }

  get ports(): readonly number[] {
    return this.#ports.tcp;
  }

  get udpPorts(): readonly number[] {
    return this.#ports.udp;
  }

  get openPorts(): OpenPorts | undefined {
    return this.#isWithdrawn ? undefined : this.#ports;
  }

  get mayComplete(): boolean {
    if (this.task.kind === 'command') return true;

    const { mayComplete = false, port } = this.#settings;
    const { isOnce, isStep } = this.task;

    return isOnce && (isStep ?? (mayComplete && port === undefined && !this.#ports.hasListened));
  }

  /** Programs such as RabbitMQ name their files after the host, so a single instance always has the same name. */
  get #hostname(): string {
    const { task } = this;
    const isSingle = task.kind === 'instance' && task.isOnce;

    return this.#settings.hostname ?? (isSingle ? task.service : hostnameOf(task.id));
  }

  start({ kept, print, input, terminal }: WorkloadStart): ProcessGroup {
    const { machine, runc } = this.#host;
    const home = machine.makeHome(this.task, this.init.folder);
    this.#writeBundle(home, kept?.source, terminal);
    if (kept !== undefined)
      this.#dumps = new Map([...pendingDumps(kept.source)].filter(([name]) => this.#mounts(name)));

    const commands = this.#bundle.commandsFor(machine, this.task.app, { release: this.release, own: home, kept });
    const launch = {
      words: runc.wordsToRun(this.#id, this.network.path, commands, terminal),
      uid: undefined,
      isJailed: true,
      // The shell of a run would not pass a signal on.
      ...(this.task.kind === 'instance' && { stopSignal: stopSignalOf(this.#settings, this.#image.config) }),
    };
    const openInput = this.#settings.hasOpenInput && this.task.kind === 'instance' ? new PassThrough() : undefined;
    const options = { cwd: this.#bundle.folder, env: runc.environment, input: input ?? openInput, terminal };

    for (const note of notesOnLimits(this.#settings, this.task.memoryLimitBytes)) void print(Buffer.from(note), true);
    this.#group = machine.spawn(launch, options, print);
    void this.#group.ended.then(({ code }) => {
      if (code === killedCode) this.fault ??= `exit code ${code}: it was killed, probably for using too much memory`;
    });

    return this.#group;
  }

  enter({ words, print, input, terminal, user }: WorkloadEntry): ProcessGroup {
    const { machine, runc } = this.#host;
    assert(this.#group !== undefined, 'only a started container is entered');

    const options = { user: user === undefined ? undefined : userIn(this.#image.rootfs, user), terminal };
    const launch = { words: runc.wordsToExecute(this.#id, this.#group.id, words, options), uid: undefined };
    return machine.spawn(launch, { cwd: '/', env: runc.environment, input, terminal }, print);
  }

  async connect(port = this.#settings.port, caller?: string): Promise<Socket | undefined> {
    const target = port ?? this.ports[0];
    if (target === undefined || this.#address === undefined) return undefined;

    return this.#host.serviceSwitch.connect(this.#address, target, caller);
  }

  async connectUdp(port: number, caller?: string): Promise<Duplex | undefined> {
    const flow =
      this.#address === undefined ? undefined : await this.#host.serviceSwitch.connectUdp(this.#address, port, caller);
    if (flow === undefined) return undefined;
    if (this.#address === undefined) flow.destroy();

    this.#udpFlows.add(flow);
    return flow.once('close', () => this.#udpFlows.delete(flow));
  }

  async withdraw(patienceMs: number): Promise<void> {
    const endMs = performance.now() + patienceMs;
    this.#isWithdrawn = true;
    await this.#host.serviceSwitch.update();

    while (performance.now() < endMs && (await this.#hasCallers())) await pause(callerPollMs);
  }

  async #hasCallers(): Promise<boolean> {
    if (this.#group?.hasEnded !== false) return false;

    const clients = await clientsInNetworkOf(this.#group.id, this.ports);
    return clients.some((address) => address !== this.#address && isContainerAddress(address));
  }

  get isServing(): boolean {
    return this.ports.length > 0;
  }

  serves(volume: string, servers: readonly string[]): boolean {
    const members = this.#mounts(volume) ? this.#group?.membersIn(processes()) : undefined;
    return members?.some(({ name }) => servers.includes(name)) ?? false;
  }

  async runChecks(request: CheckRequest, onResult: OnCheck): Promise<string> {
    assert(this.task.kind === 'instance', 'only an instance has health checks');
    await this.#loadDumps(request, onResult);

    const { path, protocol, awaitedPorts } = this.task;
    this.#portTimer = setInterval(() => void this.#ports.read(request.group), 2 * startingCheckMs).unref();

    const container = {
      settings: this.#settings,
      config: this.#image.config,
      servesRequests: path !== '' && protocol === undefined && this.#settings.port !== this.#settings.tlsPort,
      onHttpResponse: () => {
        if (!this.speaksHttp) this.#host.machine.changed();
        this.speaksHttp = true;
      },
      awaitedPorts,
      expand: this.variables.expand,
      readPorts: (isUrgent?: boolean) => this.#ports.read(request.group, isUrgent),
      connect: () => this.connect(),
      test: (words: readonly string[], ms: number) =>
        this.execute(words, { signal: AbortSignal.timeout(Math.ceil(ms)) }),
    };
    return runContainerChecks(container, request, onResult);
  }

  async execute(words: readonly string[], { signal, input, onOutput }: ExecuteOptions): Promise<string | undefined> {
    if (this.#group?.hasEnded !== false || signal.aborted) return 'its container does not run';

    const tail = new ErrorTail([]);
    const print: Print = (chunk, isError) =>
      onOutput === undefined || isError ? tail.append(chunk) : onOutput(chunk, isError);
    const group = this.enter({ words, input, print });

    const kill = (): void => void group.kill();
    signal.addEventListener('abort', kill);
    const { code, text } = await group.ended;
    signal.removeEventListener('abort', kill);
    await group.kill();

    if (code === 0) return undefined;
    return signal.aborted ? 'it took too long' : tail.explain(text, this.secretValues);
  }

  async tryRestored(files: string, probe: readonly string[], signal: AbortSignal): Promise<void> {
    // Its own files go with the restored ones.
    const init = { ...this.init, folder: mkdtempSync(join(files, '../../trial-')) };
    const trial = new ContainerWorkload(this.task, this.#image, init, this.#host);

    try {
      await trial.network.open(false);
      trial.onNames(new Map(), '127.0.0.1');
      await trial.#serveOnce(files, probe, signal);
    } finally {
      await trial.#group?.kill();
      trial.network.close();
      await this.#host.runc.remove(trial.#id);
    }
  }

  async #serveOnce(files: string, probe: readonly string[], signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();

    const tail = new ErrorTail([]);
    const group = this.start({ kept: { source: files, target: files }, print: (chunk) => tail.append(chunk) });
    const kill = (): void => void group.kill();
    group.lowerPriority();
    signal.addEventListener('abort', kill);
    void group.isGone.then(() => signal.removeEventListener('abort', kill));

    await this.#loadDumps({ group }, () => undefined);
    while ((await this.execute(probe, { signal })) !== undefined) {
      if (group.hasEnded) {
        const { text } = await group.ended;
        throw new Error(`the restored database does not start: ${tail.explain(text, this.secretValues)}`);
      }

      await pause(trialProbeMs);
    }
  }

  onNames(addresses: ReadonlyMap<string, string>, own: string): void {
    this.#address = own;

    const all = new Map([...addresses, [this.#hostname, own], ...Object.entries(this.#settings.extraHosts ?? {})]);
    const lines = [...all].map(([name, address]) => `${address}\t${name}\n`);
    const text = `127.0.0.1\tlocalhost\n::1\tip6-localhost ip6-loopback\n${lines.join('')}`;
    if (text === this.#hostsText) return;

    // The file is mounted and may be read meanwhile, so it is neither replaced nor emptied. A failed write is repeated.
    attempt(() => {
      writeFileSync(this.#hostsFile, text.padEnd(this.#hostsText?.length ?? 0, '\n'), { flag: 'r+' });
      this.#hostsText = text;
    });
  }

  onConnection(socket: Socket, kind: Endpoint['kind'], target: TcpTarget): void {
    this.#host.route(socket, this, kind, target);
  }

  onDatagrams(flow: Duplex, target: TcpTarget): void {
    this.#host.router.pass(flow, target);
  }

  close(): void {
    clearInterval(this.#portTimer);
    this.#ports.clear();
    for (const flow of this.#udpFlows) flow.destroy();
    this.#address = undefined;

    this.#host.serviceSwitch.remove(this);
    this.network.close();
    void this.#host.runc.remove(this.#id);
  }

  #mounts(volume: string): boolean {
    return this.#settings.mounts.some((mount) => mount.kind === 'volume' && mount.name === volume);
  }

  /** The entry point first sets an empty database up, with a server that does not listen. Other users of the volume wait. */
  async #loadDumps({ group }: Pick<CheckRequest, 'group'>, onResult: OnCheck): Promise<void> {
    const isForeign = this.task.hasCopiedData === true;

    for (const [volume, path] of this.#dumps) {
      onResult(false, `it waits until the restored dump of ${volume} is loaded`);

      while (existsSync(path) && !group.hasEnded) {
        const isUp = (await this.#ports.isListening(group)) && this.serves(volume, mysqlMethod.servers);
        await (isUp ? loadDump(path, this, isForeign) : pause(startingCheckMs));
      }
    }
  }

  #writeBundle(home: string, volumes: string | undefined, terminal: Terminal | undefined): void {
    const settings = this.#settings;
    const { rootfs, config } = this.#image;
    const { environment, expand } = this.variables;
    const user = userIn(rootfs, settings.user ?? config.User ?? '', settings.extraGroups);

    for (const mount of settings.mounts)
      this.#bundle.add(mount, {
        release: this.release,
        home,
        volumes,
        user,
        capabilities: settings.capabilities,
        expand,
      });
    if (settings.hasInit) this.#bundle.addFile(pathOf('catatonit'), initPath, true);

    this.#bundle.writeSpec(
      runtimeSpecOf({
        id: this.#id,
        settings,
        user,
        rootfs: stagedRoot,
        hostname: this.#hostname,
        words: [...(settings.hasInit ? [initPath, '--'] : []), ...wordsOf(this.task, config, expand)],
        environment: {
          HOME: user.home,
          HOSTNAME: this.#hostname,
          ...imageVariables(config),
          ...environment,
          ...(terminal && { TERM: terminal.type }),
        },
        hasTerminal: terminal !== undefined,
        isOffline: this.task.isOffline,
        workingFolder: settings.workingFolder ?? config.WorkingDir ?? '/',
        mounts: this.#bundle.mounts,
        memoryLimitBytes: this.task.memoryLimitBytes,
        priority: this.task.priority,
      }),
    );
  }
}
