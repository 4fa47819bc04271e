import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { attempt } from '../../src/foundation/base/index.ts';
import type { DiskReport } from '../../src/management/httpApi/index.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { withoutHealthyTime } from '../fixtures/quickDeployment.ts';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

/* Nothing grows with the number of deployments. A round has ten, and removes one application. */

const rounds = sized({ small: 10, large: 20 });
const firstRounds = 4;
const growthMax = 1.2;
/** The clean-up of images and ports runs more often. */
const settleMs = 25_000;
const probeMs = 5_000;
/** The manual gives these bounds that this test does not reach. */
const keptKinds = ['logs', 'history', 'caches'];
/** The files of the store never shrink. The manual bounds them by twice their data, and this for the journal. */
const journalBytesMax = 100 * 2 ** 20;

const server = `require('node:http').createServer((_, response) => response.end('ok')).listen(process.env.PORT, process.env.HOST);
process.on('SIGTERM', () => process.exit());`;

/** Each release has files of its own. A service with a kept folder has no canary, so its deployments are quick. */
function filesOf(kind: 'process' | 'container' | 'temporary', number: number) {
  const own = { [`release-${number}`]: String(number).repeat(20_000) };
  const keeper = { command: 'node server.cjs', keep: 'data' };

  if (kind === 'process')
    return { ...own, 'server.cjs': server, 'selfman.yaml': JSON.stringify({ services: { web: keeper } }) };
  if (kind === 'container')
    return {
      ...own,
      'selfman.yaml': JSON.stringify({ services: { web: { dockerfile: 'Dockerfile', keep: ['/data'] } } }),
      Dockerfile: `FROM scratch
COPY busybox /bin/busybox
COPY release-${number} /www/index.html
EXPOSE 80
CMD ["/bin/busybox", "sh", "-c", "trap exit TERM; /bin/busybox httpd -f -h /www & wait"]`,
    };

  const services = {
    web: { ...keeper, depends_on: ['api', 'db'] },
    api: { command: 'node server.cjs', instances: 1 },
    db: { store: 'postgres' },
  };
  return { ...own, 'server.cjs': server, 'selfman.yaml': JSON.stringify({ services }) };
}

async function deploy(machine: Machine, app: string, files: Record<string, string>): Promise<void> {
  await machine.run(`rm -rf ${app}`);
  writeFiles(join(machine.home, app), withoutHealthyTime(files));
  if ('Dockerfile' in files) cpSync('/bin/busybox', join(machine.home, app, 'busybox'));

  await machine.selfman(`deploy ./${app}`, commandMsMax);
}

async function runRound(machines: readonly Machine[], round: number): Promise<void> {
  const [a, b, c] = machines as [Machine, Machine, Machine];
  const repeat = async (machine: Machine, app: string, kind: 'process' | 'container', times: number) => {
    for (let i = 0; i < times; i++) await deploy(machine, app, filesOf(kind, 1_000 * app.length + 10 * round + i));
  };
  const comeAndGo = async (app: string) => {
    await deploy(c, app, filesOf('temporary', round));
    await c.request(app, '/');
    await c.selfman(`apps remove ${app} --forget`);
    for (const service of ['web', 'db']) await eventually(() => c.selfman(`apps delete-data ${app} ${service}`));
  };

  await Promise.all([
    repeat(a, 'shop', 'process', 4),
    repeat(b, 'forum', 'process', 3),
    repeat(a, 'box', 'container', 2),
    comeAndGo(`preview${round}`),
  ]);
}

const sumOf = <T>(items: readonly T[], count: (item: T) => number): number =>
  items.reduce((total, item) => total + count(item), 0);

const bytesOf = (items: readonly { bytes: number | undefined }[]): number => sumOf(items, ({ bytes }) => bytes ?? 0);

/** Returns the answers of `heapProbe.cjs`. */
async function heapsIn(folder: string): Promise<{ liveBytes: number }[]> {
  writeFiles(folder, { request: '' });
  await pause(probeMs);
  rmSync(join(folder, 'request'));

  const heaps = readdirSync(folder).map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
  rmSync(folder, { recursive: true });
  console.table(heaps);
  return heaps;
}

/** Returns the sums over all machines, because instances move between them. */
async function measure({ machines, first, folder }: TestBed): Promise<Record<string, number>> {
  await pause(settleMs);
  const heaps = await heapsIn(join(folder, 'heaps'));
  expect(heaps.length).toBeGreaterThanOrEqual(2 * machines.length);

  const pids = machines.flatMap(({ namespace }) => [...processesIn(namespace)]);
  const read = (pid: number, file: string): string => attempt(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
  const residentBytes = sumOf(
    pids,
    (pid) => 1024 * Number(/^Pss_Anon:\s+(\d+)/m.exec(read(pid, 'smaps_rollup'))?.[1] ?? 0),
  );

  const reports: DiskReport[] = JSON.parse(await first.selfman('disk --json'));
  const uses = reports.flatMap((report) => report.uses).filter(({ kind }) => !keptKinds.includes(kind));
  const storeFiles = uses.filter(({ kind }) => kind === 'store');
  const { cells, reservedCell } = await first.status();
  const dataBytes = bytesOf([...cells, reservedCell!]);
  console.log(await first.selfman('disk'), { dataBytes });
  for (const { bytes } of storeFiles) expect(bytes).toBeLessThanOrEqual(2 * dataBytes + journalBytesMax);

  return {
    processes: pids.length,
    liveHeapBytes: sumOf(heaps, ({ liveBytes }) => liveBytes),
    residentBytes,
    openFiles: sumOf(pids, (pid) => attempt(() => readdirSync(`/proc/${pid}/fd`).length) ?? 0),
    mounts: sumOf(pids, (pid) => read(pid, 'mountinfo').split('selfman-bed-').length - 1),
    diskBytes: bytesOf(uses) - bytesOf(storeFiles) + machines.length * dataBytes,
  };
}

test(`${10 * rounds} deployments and ${rounds} removed applications leave no more than the first 40`, {
  timeout: 2 * testMsMax,
}, async () => {
  const bed = bedForTest();
  const probe = join(import.meta.dirname, '../fixtures/testBed/heapProbe.cjs');
  for (const machine of bed.machines)
    machine.variables = { NODE_OPTIONS: `--require=${probe}`, HEAP_PROBE_FOLDER: join(bed.folder, 'heaps') };
  await bed.startSystem();

  for (let round = 0; round < firstRounds; round++) await runRound(bed.machines, round);
  const first = await measure(bed);

  for (let round = firstRounds; round < rounds; round++) await runRound(bed.machines, round);
  const last = await measure(bed);

  console.log({ first, last });
  for (const [name, value] of Object.entries(last))
    expect.soft(value, name).toBeLessThanOrEqual(growthMax * first[name]!);
});
