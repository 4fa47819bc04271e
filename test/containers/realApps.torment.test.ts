import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  loseEachMachine,
  recoverFromTotalLoss,
  setUpBackups,
  startWithImages,
} from '../fixtures/containers/containerBed.ts';
import { instanceOf, runIn } from '../fixtures/containers/projects.ts';
import type { TestImage } from '../fixtures/containers/testImages.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const options = { timeout: 2 * testMsMax };

/** Deploys one of the projects, and switches the registry off. */
async function bedWith(project: string, images: Record<string, TestImage>, ports: number[] = []): Promise<TestBed> {
  const bed = bedForTest();
  const registry = await startWithImages(bed, images, ports);
  await setUpBackups(bed);

  cpSync(join(import.meta.dirname, 'projects', project), join(bed.first.home, project), { recursive: true });
  console.log(await bed.first.selfman(`deploy ./${project}`, 2 * commandMsMax));
  registry.stop();

  return bed;
}

async function expectRecovery(bed: TestBed, check: (machine: Machine) => Promise<unknown>): Promise<void> {
  await recoverFromTotalLoss(bed);
  await eventually(() => check(bed.first), commandMsMax);
}

test('Gitea with PostgreSQL serves Git over SSH', options, async () => {
  const bed = await bedWith('gitea', { 'gitea/gitea:1.25': 'gitea' }, [2222, 3000]);
  const { first, clients } = bed;
  const api = ({ host }: Machine, path: string, body: object) =>
    clients.run(
      `curl -sS --fail-with-body -m 5 -u owner:example1 --json '${JSON.stringify(body)}' http://${host}:3000/api/v1/${path}`,
    );
  const ssh = `ssh -F none -i ${clients.home}/key -o StrictHostKeyChecking=accept-new -o HostKeyAlias=gitea -o UserKnownHostsFile=${clients.home}/hosts`;
  const git = (words: string) =>
    clients.run(`git -c core.sshCommand='${ssh}' -c user.name=Owner -c user.email=owner@example.org ${words}`, 15_000);
  const remoteAt = ({ host }: Machine) => `ssh://git@${host}:2222/owner/notes.git`;

  await runIn(
    first,
    'gitea',
    'server',
    'gosu git gitea admin user create --username owner --password example1 --email owner@example.org',
  );
  await clients.run("ssh-keygen -q -t ed25519 -N '' -f key");
  await api(first, 'user/keys', { title: 'key', key: readFileSync(join(clients.home, 'key.pub'), 'utf8').trim() });
  await api(first, 'user/repos', { name: 'notes' });
  await git('init -b main notes');
  await git('-C notes commit --allow-empty -m "The first note"');
  await git(`-C notes push ${remoteAt(bed.machine('b'))} main`);
  await first.selfman('backups now', commandMsMax);

  let clones = 0;
  const check = async (machine: Machine) => {
    await api(machine, 'repos/owner/notes/issues', { title: 'It writes' });
    await git(`clone ${remoteAt(machine)} clone${++clones}`);
    expect(await git(`-C clone${clones} log`)).toContain('The first note');
    expect(await machine.request('gitea', '/owner/notes/issues')).toContain('It writes');
  };
  await loseEachMachine(bed, check);
  await expectRecovery(bed, check);
});

test('WordPress with MariaDB survives each machine, a drain, an upgrade and a total loss', options, async () => {
  const bed = await bedWith('wordpress', { wordpress: 'wordpress', 'mariadb:10.11': 'mariadb' }, [3306]);
  const { first } = bed;
  const form =
    'weblog_title=Harbour&user_name=owner&admin_password=example1&admin_password2=example1&admin_email=owner@example.org&blog_public=0';
  const post = `require "wp-load.php"; wp_insert_post(["post_title" => "High tide 🌊", "post_status" => "publish"]); wp_upload_bits("tide.txt", null, "6 m", "2026/01");`;

  expect(await first.request('wordpress', '/wp-admin/install.php?step=2', form, 90_000)).toContain('Success');
  await runIn(first, 'wordpress', 'wordpress', `php -r '${post}'`);
  await expect(bed.clients.run(`busybox nc ${first.host} 3306 < /dev/null`)).rejects.toThrow('refused');

  const check = async (machine: Machine) => {
    expect(await machine.request('wordpress', '/')).toContain('High tide 🌊');
    expect(await machine.request('wordpress', '/wp-content/uploads/2026/01/tide.txt')).toBe('6 m');
  };
  for (const machine of bed.machines) await check(machine);
  await loseEachMachine(bed, check);

  await first.selfman('status --wait', commandMsMax);
  const { peer } = await instanceOf(first, 'wordpress', 'db');
  await first.selfman(`drain ${peer}`, commandMsMax);
  await eventually(() => check(first));
  expect((await instanceOf(first, 'wordpress', 'db')).peer).not.toBe(peer);
  await first.selfman(`drain --undo ${peer}`, commandMsMax);

  await first.selfman(`upgrade ${await packNext(bed.folder, { version: '9.0.0' })}`, testMsMax);
  await eventually(() => check(first));

  await first.selfman('backups now', commandMsMax);
  await expectRecovery(bed, check);
});

test('Django from a Dockerfile runs tasks with Celery and Redis', options, async () => {
  const bed = await bedWith('django', { 'python:3.11': 'python' });
  const get = (machine: Machine, path: string) => machine.request('django', path, undefined, 3_000);
  const early = await bed.first.request('django', '/start/7');

  const check = async (machine: Machine) => {
    expect(await get(machine, `/result/${await get(machine, '/start/12')}`)).toBe('144');
    expect(await get(machine, `/result/${early}`)).toBe('49');
  };
  await eventually(() => check(bed.first));
  await bed.first.selfman('backups now', commandMsMax);

  await loseEachMachine(bed, check);
  await expectRecovery(bed, check);
});

test('Mosquitto keeps retained messages', options, async () => {
  const bed = await bedWith('mosquitto', { 'eclipse-mosquitto:2': 'mosquitto' }, [1883]);
  await bed.clients.run(`mosquitto_pub -h ${bed.first.host} -q 1 --retain -t tide -m high`);

  // It saves once a second.
  await pause(3_000);
  await bed.first.selfman('backups now', commandMsMax);

  const check = async ({ host }: Machine) =>
    expect(await bed.clients.run(`mosquitto_sub -h ${host} -t tide -C 1 -W 3`)).toBe('high\n');
  await loseEachMachine(bed, check);
  await expectRecovery(bed, check);
});
