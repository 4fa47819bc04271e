import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { StatusReport } from '../../src/management/httpApi/index.ts';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Laptop } from '../fixtures/testBed/laptop.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import { failureOf } from '../servers/ledgerServers.ts';

const addAda = 'useradd --create-home --password "*" ada; cp -r .ssh ~ada; chown -R ada ~ada';
const installSudo = 'apt-get update; apt-get install --yes sudo';

async function alivePeers(laptop: Laptop): Promise<readonly string[]> {
  const { peers }: StatusReport = JSON.parse(await laptop.run('selfman status --json'));

  return peers.flatMap(({ name, status }) => (status === 'alive' ? name : [])).sort();
}

/** Runs a command until a condition holds for its output, and kills it together with its `ssh`. */
async function interrupt(laptop: Laptop, line: string, isDue: (output: string) => boolean): Promise<void> {
  const command = laptop.spawn(`setsid ${line}`);
  const ended = once(command, 'exit');
  let output = '';
  for (const stream of [command.stdout, command.stderr]) stream.on('data', (chunk) => (output += chunk));

  await expect.poll(() => command.exitCode !== null || isDue(output), { timeout: addMsMax, interval: 100 }).toBe(true);
  expect(command.exitCode, output).toBeNull();

  process.kill(-command.pid!, 'SIGKILL');
  await ended;
}

test('a machine that does not qualify stops the command before any machine changes', {
  timeout: serversMsMax,
}, async () => {
  const { laptop, server, mirrorOptions } = await serversForTest(bedForTest(), ['a', 'b', 'c']);
  const expectRefusal = async (targets: string, reason: RegExp) => {
    const output = await failureOf(
      laptop,
      `selfman machine add --no-certificates root@a.example.org ${targets} ${mirrorOptions}`,
    );

    expect(output).toMatch(reason);
    expect(output).toContain('Nothing was changed on any machine.');
  };

  await laptop.on('b', addAda);
  await expectRefusal('ada@b.example.org', /ada@b.example.org: The user is not root, and the machine has no sudo/);
  await laptop.on('b', installSudo);
  await expectRefusal('ada@b.example.org', /sudo asks this user for a password/);

  await laptop.on('b', 'systemd-run --socket-property ListenStream=80 --unit web /bin/true');
  await expectRefusal('root@b.example.org', /root@b.example.org: Port 80 is in use/);
  await expectRefusal('root@a.example.org:22', /Name each machine once/);

  await laptop.on('c', 'echo AllowTcpForwarding no > /etc/ssh/sshd_config.d/closed.conf; systemctl restart ssh');
  await expectRefusal('root@c.example.org', /root@c.example.org: Its SSH forwards no ports/);

  await laptop.on('c', 'rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh');
  await expectRefusal('root@c.example.org', /root@c.example.org: Its host key differs .* ssh-keygen -f /);

  const plan = await laptop.run(`selfman machine add --no-certificates root@a.example.org --check`);
  expect(plan).toMatch(/install Node 26\.\d+\.\d+ from nodejs.org/);
  expect(plan).toContain('create a system');

  const traces = ['opt/selfman', 'var/lib/selfman', 'var/log/selfman-machine.log', 'usr/bin/curl'];
  for (const name of 'abc') expect(traces.filter((path) => server(name).has(path))).toEqual([]);
  expect(await laptop.run('selfman context')).toContain('no login');
});

test('machine add completes after interruptions, and machine remove keeps the data', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest();
  const { laptop, server, mirror, mirrorOptions } = await serversForTest(bed, ['a', 'b', 'c']);
  const add = `selfman machine add --no-certificates root@a.example.org ada@b.example.org:22 root@c.example.org -i key ${mirrorOptions}`;
  await laptop.on('b', `${addAda}; ${installSudo}; echo 'ada ALL=NOPASSWD: ALL' > /etc/sudoers.d/ada`);

  // The laptop goes away while dpkg works, and one server loses its power.
  await interrupt(laptop, add, () => server('b').has('usr/bin/bwrap'));
  await server('b').powerOff();
  server('b').powerOn();
  await eventually(() => laptop.on('b', 'true'));

  const otherHash = readFileSync(mirror.nodeChecksums, 'utf8').replace(/^\w+/, '0'.repeat(64));
  writeFileSync(join(laptop.home, 'other.txt'), otherHash);
  expect(await failureOf(laptop, `${add} --node-checksums other.txt`)).toContain('does not have the SHA-256');
  expect(server('a').has('opt/selfman/node')).toBe(false);
  expect(await laptop.on('b', 'dpkg --audit; ls /etc/postgresql')).toBe('');

  // The system exists, and the laptop has no login yet.
  await interrupt(laptop, add, () => server('a').has('var/lib/selfman/addresses.json'));

  bed.network.cut('c', 'a');
  bed.network.cut('c', 'b');
  const closed = await failureOf(laptop, add);
  expect(closed).toMatch(/root@c.example.org: It cannot connect to the system at .* Open TCP port 7401/);
  expect(await alivePeers(laptop)).toEqual(['a', 'b']);
  bed.network.heal();

  // The server loses its power in the middle of its join.
  await interrupt(laptop, add, () => server('c').has('var/lib/selfman/addresses.json'));
  await server('c').powerOff();
  server('c').powerOn();
  await eventually(() => laptop.on('c', 'true'));

  expect(await laptop.run(add, addMsMax)).toContain('The system runs on a, b, c, and survives now: 1 failure');
  expect((await laptop.run(add)).match(/nothing to do/g)).toHaveLength(3);
  expect(await laptop.on('c', 'selfman status')).toContain('as peer c sees it');
  await laptop.run('selfman redis SET kept yes');

  // The rest of the test needs the SSH routes, which a new login must keep.
  const added = await laptop.on('c', 'selfman user add second --role admin');
  expect(await laptop.run(/selfman login \S+/.exec(added)![0])).toContain('as user second');

  await server('b').powerOff();
  await eventually(async () => expect(await alivePeers(laptop)).toEqual(['a', 'c']));
  expect(await failureOf(laptop, 'selfman machine remove c')).toMatch(/has no majority while b is away/);
  expect(await failureOf(laptop, 'selfman machine remove b')).toContain('selfman expel b');
  server('b').powerOn();
  await laptop.run('selfman status --wait');

  await laptop.run('selfman machine remove a');
  const parts = ['etc/systemd/system/selfman-a.service', 'var/lib/selfman', 'opt/selfman', 'usr/bin/restic'];
  expect(parts.map((path) => server('a').has(path))).toEqual([false, true, true, true]);
  expect(await failureOf(laptop, add)).toContain('belongs to a peer that has left');

  await laptop.run('selfman machine remove b');
  await laptop.run('selfman machine remove b --delete-data --remove-packages');
  expect(parts.map((path) => server('b').has(path.replace('-a.', '-b.')))).toEqual([false, false, false, false]);
  await laptop.on('b', 'systemctl is-active ssh');

  expect(await failureOf(laptop, 'selfman machine remove c')).toContain('has the only copy of all data');
  expect(await laptop.run('selfman redis GET kept')).toContain('yes');
});
