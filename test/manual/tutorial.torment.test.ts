import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { version } from '../../src/management/httpApi/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { readme, root } from '../fixtures/checkout.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { startNpmMirror } from '../fixtures/testBed/mirror.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import { expectVersion, upgradeMsMax } from '../maintenance/maintainedBed.ts';
import { blocksOf, tutorialBlocks } from './tutorialBlocks.ts';
import { startWorld } from './tutorialWorld.ts';

const places = { 'on each server': 'abc', 'on a': 'a', 'on b and c': 'bc' };

/** Returns a function that runs one line of a guide on a machine that is set up by hand. */
function reader(world, tarball) {
  const environment = `env SELFMAN_DATA=./a NODE_EXTRA_CA_CERTS=${world.authorityFile}`;
  const invitations: string[] = [];

  const startAsService = async (machine: Machine) => {
    await machine.stopPeer();
    const command = /^ExecStart=(.*)/m.exec(await machine.selfman('service'))![1];
    await machine.runPeer(`${environment} ${command}`);
  };

  return async (machine: Machine, line: string) => {
    if (line.startsWith('apt install')) return machine.run(line.replace('apt install', 'dpkg --status'));
    if (line === readme('npm install -g')) return machine.install(tarball);
    if (line.startsWith('export SELFMAN_DATA=')) return undefined;
    if (line.startsWith('curl')) return eventually(() => machine.clients.run(`${line} ${through(machine)}`), 120_000);
    if (line === 'selfman service --install') return startAsService(machine);
    if (line === 'selfman invite') return invitations.push(/sm1-\S+/.exec(await machine.selfman('invite'))![0]);

    const command = `${environment} ${line.replace('sm1-...', () => invitations.pop()!)}`;
    return /^selfman (start|join)/.test(line) ? machine.runPeer(command) : machine.run(command);
  };
}

const through = ({ address }: Machine) => `--cacert root.pem --resolve guests.example.org:443:${address}`;

test('the tutorial leads from new servers to an application with a domain, backups and alerts', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest();
  const world = await startWorld(bed);
  const { laptop, server, mirrorOptions } = await serversForTest(bed, ['a', 'b', 'c'], { hasVolumes: true });

  for (const name of 'abc')
    writeFiles(server(name).root, {
      'etc/acme.pem': readFileSync(world.authorityFile, 'utf8'),
      [`etc/systemd/system/selfman-${name}.service.d/acme.conf`]:
        '[Service]\nEnvironment=NODE_EXTRA_CA_CERTS=/etc/acme.pem\n',
    });

  const run = (line: string) => {
    if (line.startsWith('curl')) return eventually(() => bed.clients.run(`${line} ${through(bed.first)}`), 120_000);

    const options = `${mirrorOptions} --acme-directory ${world.directory}`;
    return laptop.run(line.startsWith('selfman machine add') ? `${line} ${options}` : line, addMsMax);
  };

  for (const { language, heading, body } of tutorialBlocks('2. Form a system', world)) {
    if (language !== 'sh') writeFiles(laptop.home, { [heading!]: body });
    else for (const line of body.split('\n')) await run(line);
  }

  const guestsAt = (name: string) =>
    bed.clients.run(`curl --fail https://guests.example.org/ ${through(bed.machine(name))}`);
  expect(await laptop.run('selfman backups')).toContain('guests.web');
  expect(world.calls()).toContain('/ping');

  await server('b').powerOff();
  for (const name of 'ac') expect(await guestsAt(name)).toBe('ada\n');
  await eventually(async () => expect(world.calls()).toMatch(/Peer b is dead/));

  server('b').powerOn();
  await eventually(async () => expect(world.calls()).toMatch(/resolved.*Peer b/i), 120_000);

  await laptop.run(`selfman upgrade ${await packNext(bed.folder, { version: '9.0.0' })}`, addMsMax);
  for (const name of 'abc') expect(await laptop.on(name, 'selfman --version')).toBe('9.0.0\n');
  expect(await guestsAt('a')).toBe('ada\n');
});

const starts = [
  {
    from: 'this build',
    checkout: () => root,
    to: '9.0.0',
    next: ({ folder }) => packNext(folder, { version: '9.0.0' }),
  },
  ...['ed91591d3'].map((commit) => ({
    from: `commit ${commit}`,
    checkout: () => builtCommit(commit),
    to: version,
    next: async (bed) => (await bed.pack()).path,
  })),
];

/** Signs the guest book at all machines in turn until the work has ended. Returns the names that were accepted. */
async function signDuring({ machines, clients }, work: Promise<unknown>): Promise<string[]> {
  const signed: string[] = [];
  const ended = work.then(() => true);

  for (let i = 0; !(await Promise.race([ended, pause(100)])); i++) {
    const line = `curl --fail --max-time 60 -X POST https://guests.example.org/g${i} ${through(machines[i % machines.length])}`;

    // A peer that restarts refuses connections, and a browser takes the next address. No peer may answer with an error.
    await clients.run(line).then(
      () => signed.push(`g${i}`),
      ({ message }) => expect(message).toMatch(/ended with (7|35):/),
    );
  }

  return signed;
}

test.each(sized({ small: [], large: starts }))(
  'the tutorial works on machines that were set up by hand from $from',
  { timeout: testMsMax },
  async ({ checkout, to, next }) => {
    const bed = bedForTest();
    const world = await startWorld(bed);
    const run = reader(world, await bed.pack(checkout()));
    await startNpmMirror(bed);

    const byHand = blocksOf('run.md', 'Set up servers by hand', 'Start');

    for (const { language, heading, body } of [...byHand, ...tutorialBlocks('3. Deploy an application', world)]) {
      const local = body.replace('--email', `--directory ${world.directory} --email`);
      const lines = local.replaceAll('203.0.113.7', bed.first.host).split('\n');

      if (language !== 'sh') writeFiles(bed.first.home, { [heading!]: body });
      else for (const name of places[heading ?? 'on a']) for (const line of lines) await run(bed.machine(name), line);
    }

    const guestsAt = (machine: Machine) =>
      bed.clients.run(`curl --fail https://guests.example.org/ ${through(machine)}`);
    expect(await bed.first.selfman('backups')).toContain('guests.web');
    expect(world.calls()).toContain('/ping');

    await bed.machine('b').powerOff();
    for (const name of 'ac') expect(await guestsAt(bed.machine(name))).toBe('ada\n');
    await eventually(async () => expect(world.calls()).toMatch(/Peer b is dead/));

    await bed.machine('b').powerOn();
    await eventually(async () => expect(world.calls()).toMatch(/resolved.*Peer b/i), 120_000);

    // These peers run as the unit starts them, from an installation of npm.
    const signed = await signDuring(bed, bed.first.selfman(`upgrade ${await next(bed)} --fetch`, upgradeMsMax));
    await expectVersion(bed, to);
    expect(signed.length).toBeGreaterThan(0);
    expect((await guestsAt(bed.first)).trim().split('\n')).toEqual(['ada', ...signed]);
    await bed.first.selfman('backups now', upgradeMsMax);
  },
);
