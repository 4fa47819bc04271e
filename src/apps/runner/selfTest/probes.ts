import { dirname, join } from 'node:path';
import { shellWord } from '../../../foundation/base/index.ts';
import type { SelfTestKind, SelfTestResult } from '../../../management/httpApi/index.ts';
import { obstacleTo } from '../../hosting/index.ts';
import { containerSupport, makeProbeImage, type Runc, runProbeContainer } from '../drivers/index.ts';
import { ErrorTail, type Machine, nobodyUid, type StartRequest } from '../machine/index.ts';
import { Installations, outcomeOf, withScratchFolder } from '../postgres/index.ts';
import { probeMsMax, problemLengthMax } from './limits.ts';

/** The parts of the runner that the probes use. */
export interface ProbeHost {
  readonly machine: Machine;
  readonly runc: Runc;
  readonly stores: string;
  /** Mounts a volume. Returns why that fails, as a predicate about the peer. */
  probeVolumes(): Promise<string | undefined>;
}

/** No application has this name. */
const owner = { app: '_probe', isolation: 'any' } as const;

const repairOf = (packages: string): string =>
  `Check the free disk space, and see in /var/log/apt/history.log whether ${packages} has changed. Install a version that works`;

/** Tries all kinds of work but the paths, which the peer tests. */
export async function runProbes(host: ProbeHost): Promise<readonly SelfTestResult[]> {
  return [await probeJail(host), ...(await probeContainers(host)), await probeVolume(host), await probeDatabase(host)];
}

async function probeJail(host: ProbeHost): Promise<SelfTestResult> {
  const { machine } = host;
  const result = await tried('jail', repairOf('bubblewrap'), (signal) =>
    runCommand(
      host,
      `${shellWord(process.execPath)} --eval 'fs.writeFileSync(process.env.HOME + "/file", "")'`,
      signal,
    ),
  );
  if (machine.shownIsolation(owner) === 'jail') return result;

  // Processes run there with a weaker isolation, if the system permits that.
  const remedy = `${machine.advice.replace(/ and restart the peer$/, '').replace(/^i/, 'I')}. Then restart the peer`;
  return {
    kind: 'jail',
    outcome: result.outcome === 'failed' ? 'failed' : 'unsupported',
    problem: 'It has no jails',
    remedy,
  };
}

async function probeContainers(host: ProbeHost): Promise<readonly SelfTestResult[]> {
  const obstacle = obstacleTo({ hasInit: true }, containerSupport(0), ['skopeo']);
  if (obstacle !== undefined) {
    const remedy = obstacle.includes('apt install') ? 'Install them' : 'Run the peer as root';
    return (['image', 'container'] as const).map((kind) => unsupported(kind, `It ${obstacle}`, remedy));
  }

  let container = unsupported('container', 'It has no image to run', 'Repair that first');
  const image = await tried('image', repairOf('skopeo, umoci or bubblewrap'), (signal) =>
    withScratchFolder(host, async ({ base }) => {
      const unpacked = await makeProbeImage(host.machine, base, signal);

      container = await tried('container', repairOf('runc, slirp4netns or the kernel'), (own) =>
        runProbeContainer(host, unpacked, base, own),
      );
      unpacked.close();
    }),
  );

  return [image, container];
}

async function probeVolume({ probeVolumes }: ProbeHost): Promise<SelfTestResult> {
  const obstacle = await probeVolumes();
  const remedy =
    'Volumes need root, a kernel with FUSE and loop devices, and ext4 or XFS. Without them, folders are copied file by file';

  return obstacle === undefined
    ? { kind: 'volume', outcome: 'passed' }
    : unsupported('volume', `It ${obstacle}`, remedy);
}

/** Creates a database with each installed version, and queries it. */
async function probeDatabase(host: ProbeHost): Promise<SelfTestResult> {
  const installations = new Installations();
  await installations.search();

  const folders = installations.folders;
  if (folders.length === 0) return unsupported('database', 'It has no PostgreSQL', 'Run: apt install postgresql');

  return tried('database', repairOf('PostgreSQL'), async (signal) => {
    for (const folder of folders) {
      const initdb = `${shellWord(join(folder, 'initdb'))} -D "$HOME/data" --no-sync --auth=trust --locale=C`;
      const query = `echo 'select 1' | ${shellWord(join(folder, 'postgres'))} --single -D "$HOME/data" -c exit_on_error=on postgres`;
      const readOnly = ['bin', 'lib', 'share'].map((name) => join(dirname(folder), name));

      await runCommand(host, `${initdb} && ${query}`, signal, { readOnly, isNobody: true });
    }
  });
}

/** Runs a line of shell with the isolation of an application. */
function runCommand(
  host: ProbeHost,
  command: string,
  signal: AbortSignal,
  more: Partial<StartRequest> = {},
): Promise<void> {
  const { machine } = host;
  const uid = machine.uidOf(owner);

  return withScratchFolder(host, async (folder) => {
    await folder.prepare(more.isNobody ? uid && nobodyUid : uid);

    const tail = new ErrorTail([]);
    const request = {
      ...more,
      release: folder.base,
      home: folder.own,
      env: { HOME: folder.own, PATH: '/usr/bin:/bin' },
    };
    const group = machine.start(
      { ...owner, command },
      request,
      (chunk, isError) => void (isError && tail.append(chunk)),
    );

    await outcomeOf(group, tail, 'its program', signal);
  });
}

async function tried(
  kind: SelfTestKind,
  remedy: string,
  work: (signal: AbortSignal) => Promise<unknown>,
): Promise<SelfTestResult> {
  const signal = AbortSignal.timeout(probeMsMax);

  try {
    await work(signal);
    return { kind, outcome: 'passed' };
  } catch (error) {
    const reason = signal.aborted ? `it took over ${probeMsMax / 60_000} minutes` : (error as Error).message;
    const line = reason
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .slice(0, problemLengthMax)
      .replace(/[. ]+$/, '');

    return { kind, outcome: 'failed', problem: `The test has failed: ${line}`, remedy };
  }
}

function unsupported(kind: SelfTestKind, problem: string, remedy: string): SelfTestResult {
  return { kind, outcome: 'unsupported', problem, remedy };
}
