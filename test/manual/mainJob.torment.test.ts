import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { readme, root } from '../fixtures/checkout.ts';
import { run, until } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { Load } from '../fixtures/testBed/load.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

/* The lines of the README on the test bed, with applications that keep their data in the store. */

const chatManifest = {
  name: 'chat',
  type: 'module',
  scripts: { start: 'node server.js', prepare: 'husky' },
  dependencies: { redis: '6.3.1', 'socket.io': '4.8.4' },
  devDependencies: { husky: '9.1.7' },
};

/** Installs the packages of a project, and puts them into the npm cache of each peer. */
async function fetchPackages(bed: TestBed, project: string): Promise<void> {
  const cache = join(bed.folder, 'app-cache');

  // With the addresses in the lock file, npm needs nothing but the cached packages.
  await run('npm', ['install', '--cache', cache, '--omit-lockfile-registry-resolved=false'], commandMsMax, project);

  for (const { home } of bed.machines) cpSync(cache, join(home, 'a/apps/npm'), { recursive: true });
}

async function deployChat(bed: TestBed): Promise<void> {
  const chat = join(bed.first.home, 'chat');
  cpSync(join(import.meta.dirname, 'chat'), chat, { recursive: true });
  writeFileSync(join(chat, 'package.json'), JSON.stringify(chatManifest));
  await run('git', ['init', '--quiet', chat]);
  await fetchPackages(bed, chat);

  const url = /rediss:\S+/.exec(await bed.first.run(readme('selfman user add')))![0];
  const ca = Buffer.from(await bed.first.selfman('ca')).toString('base64');
  writeFileSync(join(chat, '.env'), `GREETING=hello "all"\nSTORE_URL=${url}\nSTORE_CA=${ca}\n`);

  // On the first machine the store is at a local port. Two instances need the affinity of Socket.IO sessions.
  const web = {
    command: 'npm start',
    instances: 2,
    secrets: ['GREETING', 'STORE_URL', 'STORE_CA'],
    local_ports: [Number(new URL(url).port)],
  };
  writeFileSync(join(chat, 'selfman.yaml'), JSON.stringify({ services: { web } }));

  await bed.first.run(readme('selfman secrets set'));
  await bed.first.run(readme('selfman deploy ./chat'));
}

async function expectStored(machine: Machine, command: string, acknowledged: readonly string[]): Promise<void> {
  const output = await machine.run(`selfman redis --data ./a ${command}`);
  const stored = new Set(output.split('\n'));

  expect(acknowledged.filter((name) => !stored.has(name))).toEqual([]);
}

const leaderAt = async (machine: Machine): Promise<string> => (await machine.status()).cells[0]!.leader;

test(
  'a packed file becomes a system whose Socket.IO application loses no acknowledged message when the leader is killed',
  async () => {
    // The application is a Redis client of the first machine, whose firewall would admit only the clients' host.
    const bed = bedForTest({ isOpen: true });
    await bed.installSystem();
    await deployChat(bed);
    expect(await bed.first.run(readme('selfman service'))).toContain('start --data');

    await run('npm', ['install', '--prefix', bed.clients.home, 'socket.io-client@4.8.4'], commandMsMax);
    const load = new Load(bed, 'chat');
    await load.untilMore();

    const leader = bed.machine(await leaderAt(bed.first));
    const other = bed.machines.find((machine) => machine !== leader)!;
    await leader.stopPeer('SIGKILL');
    await until('another leader', async () => !['', leader.name].includes(await leaderAt(other)) || undefined);

    await leader.startPeer();
    await load.untilMore();

    await expectStored(other, 'SMEMBERS messages', await load.stop());
  },
  testMsMax,
);

test(
  'the shop loses no acknowledged order while its peers are upgraded from commit 1c2f2605',
  async () => {
    const bed = bedForTest({ isOpen: true });
    const current = await bed.pack();
    await bed.installSystem(builtCommit('1c2f2605'));

    const shop = join(bed.first.home, 'shop');
    cpSync(join(root, 'examples/shop'), shop, { recursive: true });
    await fetchPackages(bed, shop);
    await bed.first.selfman('deploy ./shop', commandMsMax);

    const load = new Load(bed, 'shop');
    await load.untilMore();

    for (const machine of bed.machines) {
      expect((await machine.status()).featureLevel).toBe(2);
      await machine.upgrade(current);
      await load.untilMore();
    }
    await until(
      'the new feature level',
      async () => (await bed.first.status()).featureLevel === featureLevel || undefined,
    );

    await bed.machine('b').selfman('ca rotate', commandMsMax);
    await load.untilMore();

    await expectStored(bed.machine('c'), 'HKEYS selfman:store:shop.orders:sold', await load.stop());
  },
  testMsMax,
);
