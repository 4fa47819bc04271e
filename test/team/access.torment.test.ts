/** `exec`, `run` and `proxy` from a client with a token, through port 443. */

import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { afterEach, beforeAll, expect, test, vi } from 'vitest';
import { attempt, shellWord } from '../../src/foundation/base/index.ts';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { configure } from '../fixtures/testBed/namespaceShell.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { Laptop } from './laptop.ts';

vi.setConfig({ testTimeout: testMsMax });

const files = {
  'shop/compose.yaml': `services:
  web: { image: busybox, ports: ['8080:80'], environment: { WORD: hello }, stop_grace_period: 1s }
  bare: { build: ., stop_grace_period: 0s }
  db: { image: 'pgvector/pgvector:pg17', environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: $PASSWORD } }`,
  'shop/.env': "PASSWORD='p@ss/word'",
  'shop/Dockerfile': `FROM scratch
COPY --from=busybox /bin/busybox /bin/httpd
COPY --from=busybox /bin/busybox /bin/echo
CMD ["httpd", "-f", "-p", "81", "-h", "/bin"]`,
  'shop-api/selfman.yaml': `services:
  web: { command: 'exec busybox httpd -f -p $PORT', instances: 1, depends_on: [db, cache] }
  db: { store: postgres }
  cache: { store: redis }`,
  'shop-api/index.html': 'api',
};

const bed = bedForFile();
let laptop: Laptop;

const sql = async (url: string, statement: string) =>
  (await bed.clients.run(`psql -XqAtw ${shellWord(url)} -c ${shellWord(statement)}`)).trim();
const procFile = (pid: number | string, name: string) =>
  attempt(() => readFileSync(`/proc/${pid}/${name}`, 'utf8')) ?? '';

/** The processes with this text in their command lines. Containers have network namespaces of their own. */
async function processesWith(text: string): Promise<readonly string[]> {
  const lines = (await bed.clients.run('ps -e -o args=')).split('\n');
  return lines.filter((line) => line.includes(text));
}

beforeAll(async () => {
  for (const machine of bed.machines) machine.ingressPorts = [80, 443];
  await startWithImages(bed, { busybox: 'busybox', 'pgvector/pgvector:pg17': 'pgvector' });

  await Laptop.openSystem(bed);
  laptop = await Laptop.withToken(bed, 'ci', 'shop*');

  writeFiles(bed.clients.home, files);
  await Promise.all(['shop', 'shop-api'].map((app) => laptop.selfman(`deploy ./${app}`)));
}, 2 * testMsMax);

afterEach(({ task }) => {
  if (task.result?.state === 'fail') for (const { log } of bed.machines) console.error(log.slice(-1_500));
});

test.each(['exec shop.web', 'run shop.web sh', 'exec shop-api', 'run shop-api bash'])(
  '%s passes on the size of the window, Ctrl-C and the exit code',
  async (words) => {
    const window = await laptop.openWindow(words);
    await window.shows(/[$#] *\n/);
    await window.type('stty size; tty');
    await window.shows(/^30 100\n\/dev\/(pts\/\d+|console)/m);

    await window.tmux('resize-window -x 90 -y 25');
    await window.type('until stty size | grep 25; do sleep 0.2; done; sleep 4321');
    await window.shows(/^25 90$/m);

    await eventually(async () => expect(await processesWith('sleep 4321')).toHaveLength(1));
    await window.tmux('send-keys C-c');
    await eventually(async () => expect(await processesWith('sleep 4321')).toEqual([]));

    await window.type('exit 7');
    await window.shows(/exit code 7/);
    await window.tmux('kill-server');
  },
);

test('exec enters the running instance, also one without a shell', async () => {
  await laptop.selfman("exec shop.web sh -c 'cat > /tmp/note' < shop/.env");
  expect(await bed.first.request('shop', '/cgi-bin/sh', 'cat /tmp/note')).toBe(files['shop/.env']);
  expect(await laptop.selfman("exec shop.web sh -c 'echo $WORD; ps' < /dev/null")).toMatch(/^hello\n.*httpd/s);
  expect(await laptop.selfman('exec --user 999 shop.web id -u < /dev/null')).toBe('999\n');

  expect(await laptop.selfman("exec shop.bare -- echo 'a  $b' < /dev/null")).toBe('a  $b\n');
  await expect(laptop.selfman('exec shop.bare < /dev/null')).rejects.toThrow(/"sh": executable file not found/);

  const ownPage = "exec shop-api sh -c 'busybox wget -qO- 127.0.0.1:$PORT' < /dev/null";
  expect(await laptop.selfman(ownPage)).toBe('api');

  for (const database of ['shop.db', 'shop-api.db'])
    expect(await laptop.selfman(`exec ${database} psql -Atc 'select 1 + 1' < /dev/null`)).toBe('2\n');
});

test('a command that is cut short does not succeed, and says why', async () => {
  await expect(laptop.selfman('exec shop.web seq 9 < /dev/null > /dev/full')).rejects.toThrow('cannot be written');

  const piped = laptop.spawn('exec shop.web yes < /dev/null');
  piped.stdout.once('data', () => piped.stdout.destroy());
  expect(await once(piped, 'exit')).toEqual([141, null]);

  const window = await laptop.openWindow('exec shop.web');
  await window.shows(/[$#] *\n/);
  await laptop.selfman('apps restart shop.web');
  await window.shows(/has ended, and the command with it.*exit code [1-9]/s);
  await eventually(async () => expect(await laptop.selfman('exec shop.web echo back < /dev/null')).toBe('back\n'));
});

test.each(['shop.web', 'shop-api.web'])('a broken connection leaves no process in %s', async (service) => {
  const stubborn = `sh -c 'trap "" HUP TERM; sleep 5001 & sleep 5002'`;
  const sleepers = async (count: number) =>
    eventually(async () =>
      expect((await processesWith('sleep 500')).filter((one) => /^sleep/.test(one))).toHaveLength(count),
    );

  const killed = laptop.spawn(`exec ${service} ${stubborn}`);
  await sleepers(2);
  killed.kill('SIGKILL');
  await sleepers(0);

  const window = await laptop.openWindow(`exec ${service} ${stubborn}`);
  await sleepers(2);
  const rules = 'table inet gone { chain output { type filter hook output priority 0; tcp dport 443 drop; }; }';
  configure(bed.clients.namespace, [`nft '${rules}'`]);
  await Promise.all([sleepers(0), window.shows(/may have run in part.*exit code 1/s)]).finally(() =>
    configure(bed.clients.namespace, ['nft delete table inet gone']),
  );
  await window.tmux('kill-server');
});

test('proxy reaches containers, processes and stores', async () => {
  const replies = [];
  for (const [words, client] of [
    ['shop.web', 'curl -sS URL'],
    ['shop.bare 18081:81', 'curl -sSI -o /dev/null -w %{http_code} http://127.0.0.1:18081/echo'],
    ['shop-api.web', 'curl -sS URL'],
    ['shop-api.cache', 'redis-cli --no-auth-warning -u URL ping'],
    ['shop.db', "psql -XAtw URL -c 'select user'"],
  ]) {
    const { child, url } = await laptop.proxy(words);
    replies.push((await bed.clients.run(client.replace('URL', shellWord(url)))).trim());
    child.kill();
  }

  expect(replies).toEqual(['hello', '200', 'api', 'PONG', 'shop']);
  await expect(laptop.selfman('proxy shop.bare 82')).rejects.toThrow('listens at 81, not at 82');
  expect(await bed.first.selfman('audit --limit 200')).toMatch(
    /Token ci asked to connect to port 81 of the service bare of shop/,
  );
  expect(await bed.first.selfman('audit --limit 200')).toMatch(/Token ci asked to run a program in the instance web/);
});

test('a dump of 1 GB is complete, and adds at most 50 MB to a peer', async () => {
  const { child, url } = await laptop.proxy('shop-api.db');
  await sql(url, 'create table wide as select n, repeat(md5(n::text), 32768) as text from generate_series(1, 1024) n');

  const residentBytes = (pid: number) => 1024 * Number(/VmRSS:\s+(\d+)/.exec(procFile(pid, 'status'))?.[1] ?? 0);
  const own = bed.machines.flatMap(({ namespace }) =>
    [...processesIn(namespace)].filter((pid) => attempt(() => readlinkSync(`/proc/${pid}/exe`)) === process.execPath),
  );
  const before = own.map(residentBytes);
  const grown = own.map(() => 0);
  const timer = setInterval(() => {
    for (const [i, pid] of own.entries()) grown[i] = Math.max(grown[i], residentBytes(pid) - before[i]);
  }, 100);

  // The reader stalls at first.
  const line = `pg_dump ${shellWord(url)} | { sleep 5; awk 'length > 1048576 { n++ } /dump complete/ { print n }'; }`;
  const rows = await bed.clients.run(`sh -c ${shellWord(line)}`).finally(() => clearInterval(timer));
  child.kill();

  console.log(own.map((pid, i) => `${procFile(pid, 'cmdline').slice(0, 150)}: ${grown[i] >> 20} MB more`).join('\n'));
  expect(rows.trim()).toBe('1024');
  expect(own.length).toBeGreaterThanOrEqual(6);
  expect(Math.max(...grown)).toBeLessThan(50 * 2 ** 20);
});

test('TOKEN-2: revoking a token ends its shell and its connections', async () => {
  const other = await Laptop.withToken(bed, 'short', 'shop');
  const { child, url } = await other.proxy('shop.db');
  const query = sql(url, 'select pg_sleep(300)');
  const shell = expect(other.selfman('exec shop.web sleep 6001 < /dev/null')).rejects.toThrow('no longer valid');
  await eventually(async () => expect(await processesWith('sleep 6001')).toContain('sleep 6001'));

  const ends = Promise.all([expect(query).rejects.toThrow(/connection/), shell, once(child, 'exit')]);
  await bed.first.selfman('token revoke short');
  await eventually(async () => expect(await processesWith('sleep 6001')).toEqual([]));

  await expect(sql(url, 'select 1')).rejects.toThrow();
  await ends;
  await expect(other.selfman('apps')).rejects.toThrow('does not know this token');
});

test('new connections follow a failover, also when the peer of the proxy is lost', async () => {
  await bed.first.selfman('status --wait', commandMsMax);
  const { child, url } = await laptop.proxy('shop-api.db');
  await sql(url, 'create table notes as select 1 as note');

  const { primary } = (await bed.first.data()).find(({ app }) => app === 'shop-api')!;
  for (const name of new Set([primary, 'a'])) {
    const lost = bed.machine(name);
    await lost.powerOff();
    await eventually(async () => expect(await sql(url, 'update notes set note = 2 returning note')).toBe('2'));

    await lost.powerOn();
    await bed.first.selfman('status --wait', commandMsMax);
  }

  child.kill();
});
