import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DataSystem, processesOf, query } from './data/dataSystem.mjs';
import { goal, server } from './deployedApps.mjs';

const files = 4_000;
const rows = 900_000;
const keys = 100_000;

const app = {
  'selfman.yaml':
    'services:\n  web: { command: node server.cjs, depends_on: [db], keep: data }\n  db: { store: postgres }\n',
  'server.cjs': server('response.end("ok")'),
  'write.cjs': `for (let i = 0; i < process.argv[2]; i++)
    require('fs').writeFileSync(process.env.DATA_DIR + '/' + i, require('crypto').randomBytes(1e6));`,
};

/** Replaces the first files, rows and keys by random ones. */
async function write(apps, share) {
  await apps.selfman(['run', 'shop', '--', 'node', 'write.cjs', String(files * share)]);

  const url = await apps.urlAt(apps.running[0]);
  await query(
    url,
    'create extension if not exists pgcrypto; create table if not exists items (id int primary key, body bytea)',
  );
  await query(
    url,
    `insert into items select i, gen_random_bytes(1000) from generate_series(1, ${rows * share}) i
    on conflict (id) do update set body = excluded.body`,
  );
  await query(url, 'vacuum items');

  const lineOf = (_, i) => JSON.stringify({ key: String(1e6 + i), value: randomBytes(750).toString('base64') });
  await apps.selfman(['import', '-', '--into-filled'], {
    input: Array.from({ length: keys * share }, lineOf).join('\n'),
  });
}

/** The memory of all processes of the peer that the kernel cannot drop. */
function megabytesOf(peer) {
  const kilobytes = processesOf(peer).map((pid) => {
    try {
      const found = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8').matchAll(/^Pss_(?:Anon|Shmem): +(\d+)/gm);
      return [...found].reduce((sum, [, count]) => sum + Number(count), 0);
    } catch {
      // It has ended.
      return 0;
    }
  });
  return kilobytes.reduce((sum, one) => sum + one, 0) / 1_000;
}

async function measure(apps, repository, backUp) {
  const [peer] = apps.running;
  const before = megabytesOf(peer);
  const beganMs = performance.now();
  let most = before;
  const sampling = setInterval(() => (most = Math.max(most, megabytesOf(peer))), 500);
  await backUp().finally(() => clearInterval(sampling));

  const stored = Number.parseInt(execFileSync('du', ['-sb', repository], { encoding: 'utf8' }), 10) / 1e6;
  return { stored, memory: most - before, seconds: (performance.now() - beganMs) / 1_000 };
}

async function run(apps) {
  await apps.start(1);
  await apps.deployFiles(app);
  await write(apps, 1);

  const repository = join(apps.folder, 'restic');
  const policy = join(apps.folder, 'policy.yaml');
  const isVerified = async () =>
    (await apps.system.ask('/backups'))?.parts.filter(({ check }) => check && !check.problem).length === 4;
  writeFileSync(policy, `backup:\n  repository: ${repository}\n`);
  const first = await measure(apps, repository, async () => {
    await apps.selfman(['policy', 'set', policy]);
    await apps.system.until('verified backups', isVerified, 1_800_000);
  });

  await write(apps, 0.01);
  const second = await measure(apps, repository, () => apps.selfman(['backups', 'now']));

  const percent = (100 * (second.stored - first.stored)) / first.stored;
  const memory = Math.max(first.memory, second.memory);
  return {
    method:
      'One peer has random data: 4 GB in files of 1 MB, 0.9 GB in PostgreSQL and 0.1 GB in the store. The first 1 % of the files, rows and keys is replaced before the second backup. The repository is on the local disk. Memory is the anonymous and shared memory of all processes of the peer, sampled twice a second. Memory and time include the test restores.',
    columns: ['backup', 'MB added to the repository', 'MB of memory added', 'seconds'],
    rows: [
      ['first', first.stored, first.memory, first.seconds],
      ['second', second.stored - first.stored, second.memory, second.seconds],
    ],
    goals: [
      goal('second backup in % of the first', percent, '≤ 5', percent <= 5),
      goal('MB of memory added', memory, '≤ 300', memory <= 300),
    ],
  };
}

export const experiment = {
  title: 'Backing up 5 GB twice',
  run() {
    const apps = new DataSystem();
    return run(apps).finally(() => apps.stop());
  },
};
