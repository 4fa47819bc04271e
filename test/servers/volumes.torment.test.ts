import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { testImage } from '../fixtures/containers/testImages.ts';
import { hostAddress, retried } from '../fixtures/guest/guest.ts';
import { guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { GuestServer, unit } from '../fixtures/guest/guestServer.ts';
import { pause } from '../fixtures/peers/processes.ts';

vi.setConfig({ testTimeout: guestMsMax, hookTimeout: guestMsMax });

/** Peer a is the guest. Two more run beside it. */
const server = new GuestServer(1_024);
const program = join(server.shared, 'global/bin/selfman');
const others = { b: 1, c: 2 };
const apps = ['one', 'two', 'three', 'four', 'five'];
const volumeProcess = "$(pgrep -f '^[^ ]*node .*blocks/main')";

const selfman = (words) => server.host.run(`env SELFMAN_DATA=./b ${program} ${words}`);
const volumeOf = async (app) => JSON.parse(await selfman('apps data --json')).find((one) => one.app === app);
const shell = async (app, line, seconds = 20) =>
  (
    await server.host.run(
      `curl -sS --fail-with-body -m ${seconds} -H 'Host: ${app}.test' --data-raw '${line}' http://${hostAddress}:8001/cgi-bin/sh`,
    )
  ).trim();
const background = (app, line) => shell(app, `{ ${line}; } < /dev/null > /dev/null 2>&1 &`);
const expectWrites = (app) =>
  retried(async () => expect(await shell(app, 'date > /data/x && sync /data/x && echo ok')).toBe('ok'));

async function moveTo(app, peer) {
  await retried(async () =>
    expect((await volumeOf(app)).copies).toMatchObject([{ state: 'following' }, { state: 'following' }]),
  );
  await selfman(`apps promote ${app}.web ${peer}`);
  await expectWrites(app);

  expect(await volumeOf(app)).toMatchObject({ primary: peer });
}

beforeAll(async () => {
  await server.install();
  await server.startRegistry();
  await server.pushImage(await testImage('busybox'), 'busybox');

  const service = '{ image: busybox, ports: ["80"], volumes: ["data:/data"], mem_limit: 128m, init: true }';
  for (const app of apps) {
    await server.writeFiles(app, { 'compose.yaml': `services: { web: ${service} }\nvolumes: { data: {} }\n` });
    await server.run(`selfman deploy ./${app} --domain ${app}.test`);
  }

  for (const [name, n] of Object.entries(others)) {
    const [invitation] = /join \S+/.exec(await server.run('selfman invite'));
    const ports = `--listen ${hostAddress}:740${n} --redis 127.0.0.1:640${n} --http 127.0.0.1:750${n} --ingress ${hostAddress}:800${n}`;
    server.host.spawn(
      `${program} ${invitation} --name ${name} --host ${name} --data ./${name} ${ports} > ${name}.log 2>&1`,
    );
    await retried(() => server.host.run(`grep 'is ready' ${name}.log`));
  }

  await retried(() => selfman('status --wait'));

  // A quarantine of the slow guest would move the volumes away.
  await selfman('hold quarantine');
});

beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => console.error(await server.report(), await selfman('why one'))),
);
afterAll(() => server.remove());

test('five stalled volumes stall neither the store nor other writers, and work again after two minutes', async () => {
  for (const app of apps) await moveTo(app, 'a');
  for (const app of apps) await background(app, 'sleep 8; dd if=/dev/zero of=/data/fill bs=1M count=200');

  // PF_MEMALLOC_NOIO shows that the process is an I/O flusher.
  expect(Number(await server.run(`cut -d' ' -f9 /proc/${volumeProcess}/stat`)) & 0x8_0000).not.toBe(0);

  // Without its runner, nothing ends the stall early.
  const stopped = (await server.run(`echo ${volumeProcess} $(pgrep -f '^[^ ]*node .*runner/main')`)).trim();
  await server.run(`kill -STOP ${stopped}`);

  for (const endMs = performance.now() + 120_000; performance.now() < endMs; await pause(10_000)) {
    await server.run('timeout 60 dd if=/dev/zero of=plain bs=1M count=50 conv=fsync; timeout 60 selfman invite');
    expect(JSON.parse(await selfman('status --json')).peers).toMatchObject(Array(3).fill({ status: 'alive' }));
  }

  await server.run(`kill -CONT ${stopped}`);
  for (const app of apps) await expectWrites(app);
  await expectNoLeftovers();
});

async function expectNoLeftovers() {
  await retried(async () => {
    const own = JSON.parse(await selfman('apps data --json')).filter(({ primary }) => primary === 'a').length;
    const counts = 'grep selfman-volumes /proc/mounts | wc -l; losetup --list -n | wc -l; ps -eo stat | grep D | wc -l';

    expect(await server.run(counts)).toBe(`${own}\n${own}\n0\n`);
  });
}

test('kill -9 of the volume process or of the peer leaves nothing behind', async () => {
  for (const pid of [volumeProcess, `$(systemctl show --property MainPID --value ${unit})`]) {
    await moveTo('one', 'a');
    await background('one', 'while dd if=/dev/zero of=/data/fill bs=1M count=5 conv=fsync; do sleep 0.1; done');
    await server.run(`kill -9 ${pid}`);

    for (const app of apps) await expectWrites(app);
    await expectNoLeftovers();
  }
});

test('power losses of the primary and of a standby lose no synced write, and few others', async () => {
  await moveTo('one', 'a');
  await moveTo('two', 'b');
  await background('one', 'while sleep 0.1; do cut -d. -f1 /proc/uptime >> /data/unsynced; done');

  const confirmed = { one: [], two: [] };
  for (let n = 0; n < 20; n++)
    for (const app of ['one', 'two'])
      confirmed[app].push(await shell(app, `echo ${n} >> /data/synced && sync /data/synced /data && echo ${n}`));

  await pause(5_000);
  const lastSecond = Number(await shell('one', 'tail -1 /data/unsynced'));
  await server.powerOff();

  await expectWrites('one');
  expect(Number(await shell('one', 'tail -1 /data/unsynced'))).toBeGreaterThanOrEqual(lastSecond - 2);
  await server.powerOn();

  for (const app of ['one', 'two']) {
    await moveTo(app, 'a');
    expect((await shell(app, 'cat /data/synced')).split('\n')).toEqual(confirmed[app]);
  }
});

test('a container with a memory limit writes 3 GB while its machine is the standby of a busy volume', async () => {
  await moveTo('one', 'a');
  await moveTo('two', 'b');
  await background('two', 'while sleep 0.5; do dd if=/dev/zero of=/data/fill bs=1M count=2 conv=fsync; done');

  const now = 'cut -d. -f1 /proc/uptime >> /tmp/times';
  await background(
    'one',
    `${now}; for i in $(seq 384); do dd if=/dev/zero bs=1M count=8 >> /data/large; ${now}; done; sync /data/large; touch /tmp/done`,
  );
  await expect
    .poll(() => shell('one', 'ls /tmp').catch(String), { timeout: guestMsMax, interval: 10_000 })
    .toContain('done');

  const times = (await shell('one', 'cat /tmp/times')).split('\n').map(Number);
  const longest = Math.max(...times.slice(1).map((time, i) => time - times[i]));
  console.log(`3 GB took ${times.at(-1) - times[0]} s, and 8 MB at most ${longest} s.`);

  expect(await shell('one', 'stat -c %s /data/large')).toBe(String(3 * 2 ** 30));
  expect(longest).toBeLessThan(10);
});

test('a volume grows with the disk of its primary', async () => {
  const gigabytes = async () => Number(await shell('three', 'stat -f -c %b /data')) / 2 ** 18;
  await moveTo('three', 'a');
  expect(await gigabytes()).toBeLessThan(12);

  await server.run('sync');
  await server.powerOff();
  await server.host.run(`truncate --size 24G ${server.folder}/disk`);
  await server.powerOn();

  await moveTo('three', 'a');
  await server.run('resize2fs /dev/ubda');
  await retried(async () => expect(await gigabytes()).toBeGreaterThan(20));
});
