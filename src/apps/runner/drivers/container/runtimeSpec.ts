import { posix } from 'node:path';
import { type Container, defaultCapabilities } from '../../../hosting/index.ts';
import {
  canLimit,
  canWeighCpu,
  containerIdCount,
  containerRoot,
  lacksMemoryController,
  lacksPidsController,
  memoryShare,
  oomScoreOf,
  taskShare,
  tasksMaxDefault,
} from '../../machine/index.ts';
import type { ContainerUser } from './imageFiles.ts';
import { sharedMemoryBytesDefault } from './limits.ts';
import { processLimitsOf } from './processLimits.ts';
import { plainFilesFilter, systemCallFilter } from './systemCalls.ts';

export interface RuntimeMount {
  readonly destination: string;
  readonly type: string;
  readonly source: string;
  readonly options: readonly string[];
}

export interface SpecInput {
  readonly id: string;
  readonly settings: Container;
  readonly rootfs: string;
  readonly hostname: string;
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly user: ContainerUser;
  readonly workingFolder: string;
  readonly mounts: readonly RuntimeMount[];
  readonly memoryLimitBytes: number | undefined;
  /** It serves a database, so the kernel kills instances first. */
  readonly isForData?: true;
  readonly priority?: number | undefined;
  /** It belongs to a rehearsal, so others get the processor first. */
  readonly isOffline?: true | undefined;
  readonly hasOnlyPlainFiles?: boolean;
  readonly hasTerminal?: boolean;
}

const cpuPeriodMicros = 100_000;
/** A quarter of the default. */
const offlineCpuShares = 256;
const inert = ['nosuid', 'noexec', 'nodev'];
const idMappings = [{ containerID: 0, hostID: containerRoot, size: containerIdCount }];
const maskedPaths = [
  ...['acpi', 'asound', 'kcore', 'keys', 'latency_stats', 'timer_list', 'sched_debug', 'scsi'].map(
    (one) => `/proc/${one}`,
  ),
  ...['/sys/firmware', '/sys/devices/virtual/powercap'],
];
const readonlyPaths = ['bus', 'fs', 'irq', 'sys', 'sysrq-trigger'].map((one) => `/proc/${one}`);

/** Returns the `config.json` of the OCI runtime specification. The container inherits the network namespace of `runc`. */
export function runtimeSpecOf(input: SpecInput): object {
  const { id, settings, rootfs, hostname, mounts } = input;
  const depthOf = ({ destination }: RuntimeMount): number => posix.resolve(destination).split('/').length;

  return {
    ociVersion: '1.0.2',
    hostname,
    root: { path: rootfs, readonly: settings.isReadOnly ?? false },
    process: processOf(input),
    mounts: [...systemMounts(settings), ...mounts].sort((a, b) => depthOf(a) - depthOf(b)),
    linux: {
      namespaces: ['user', 'pid', 'ipc', 'uts', 'mount', 'cgroup'].map((type) => ({ type })),
      uidMappings: idMappings,
      gidMappings: idMappings,
      // With version 2 it lies beside the cgroup of the runner: within a delegated unit, but outside a login session.
      cgroupsPath: id,
      resources: resourcesOf(input),
      seccomp: input.hasOnlyPlainFiles ? plainFilesFilter : systemCallFilter,
      maskedPaths,
      readonlyPaths,
    },
  };
}

/** Returns lines for the log of a container about the limits that this machine cannot set. */
export function notesOnLimits(settings: Container, memoryLimitBytes: number | undefined): readonly string[] {
  const ofProcesses = lacksPidsController()
    ? ['Its processes are not limited, because this machine has no pids controller.\n']
    : [];
  const notes = [...processLimitsOf(settings).notes, ...ofProcesses];
  if (memoryLimitBytes === undefined || !lacksMemoryController()) return notes;

  const advice = 'Add cgroup_enable=memory to its command line, on a Raspberry Pi in /boot/firmware/cmdline.txt';
  return [...notes, `The memory limit has no effect, because the kernel has no memory controller. ${advice}.\n`];
}

function processOf({
  settings,
  words,
  environment,
  user: { home: _home, ...user },
  workingFolder,
  isForData,
  priority,
  hasTerminal = false,
}: SpecInput): object {
  const granted = defaultCapabilities.filter((name) => settings.capabilities?.includes(name) ?? true);
  const capabilities = granted.map((name) => `CAP_${name}`);

  return {
    terminal: hasTerminal,
    args: words,
    env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    cwd: posix.resolve('/', workingFolder),
    user: { ...user, umask: 0o022 },
    capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
    noNewPrivileges: settings.hasNoNewPrivileges ?? false,
    oomScoreAdj: oomScoreOf({ isForData, priority }),
    rlimits: processLimitsOf(settings).limits,
  };
}

function resourcesOf({ settings, memoryLimitBytes, isOffline }: SpecInput): object {
  const { cpus, processesMax = tasksMaxDefault } = settings;
  const quota = cpus && { period: cpuPeriodMicros, quota: Math.round(cpus * cpuPeriodMicros) };
  const weight = isOffline && canWeighCpu() && { shares: offlineCpuShares };

  const share = memoryShare();
  const limit = Math.min(memoryLimitBytes ?? share, share);
  const isLimited = limit < share ? !lacksMemoryController() : canLimit('memory');

  return {
    devices: [{ allow: false, access: 'rwm' }],
    ...(!lacksPidsController() && { pids: { limit: Math.min(processesMax, taskShare()) } }),
    // The second number counts memory and swap together. A container without a limit of its own may swap.
    ...(isLimited && { memory: { limit, ...(canLimit('swap') && limit < share && { swap: limit }) } }),
    ...((quota || weight) && { cpu: { ...(quota || {}), ...weight } }),
  };
}

function systemMounts({ sharedMemoryBytes = sharedMemoryBytesDefault }: Container): readonly RuntimeMount[] {
  const rows: readonly (readonly [destination: string, type: string, options: readonly string[]])[] = [
    ['/proc', 'proc', inert],
    ['/dev', 'tmpfs', ['nosuid', 'mode=755', 'size=64m']],
    ['/dev/pts', 'devpts', ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620', 'gid=5']],
    ['/dev/shm', 'tmpfs', [...inert, 'mode=1777', `size=${sharedMemoryBytes}`]],
    ['/dev/mqueue', 'mqueue', inert],
    ['/sys/fs/cgroup', 'cgroup', [...inert, 'ro']],
  ];

  return rows.map(([destination, type, options]) => ({ destination, type, source: type, options }));
}
