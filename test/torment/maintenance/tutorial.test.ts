import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { builtCommit } from '../../../bench/builtCommit.mjs';
import { version } from '../../../src/httpApi/index.ts';
import { writeFiles } from '../../containers/projects.ts';
import { bedForTest, testMsMax } from '../../testBed/bedForTest.ts';
import { readme, root } from '../../testBed/checkout.ts';
import { eventually } from '../../testBed/dataChecks.ts';
import type { Machine } from '../../testBed/machine.ts';
import { packNext } from '../../testBed/nextVersion.ts';
import { expectVersion, upgradeMsMax } from './maintainedBed.ts';
import { startWorld } from './tutorialWorld.ts';

const places = { 'on each server': 'abc', 'on a': 'a', 'on b and c': 'bc', 'on your laptop': 'a' };

/** Returns a function that runs one line of the tutorial. */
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

const starts = [
  {
    from: 'this build',
    checkout: () => root,
    to: '9.0.0',
    next: ({ folder }) => packNext(folder, { version: '9.0.0' }),
  },
  {
    from: 'commit 36fe1ad8',
    checkout: () => builtCommit('36fe1ad8'),
    to: version,
    next: async (bed) => (await bed.pack()).path,
  },
];

test.each(starts)(
  'the tutorial leads from $from to an application with a domain, backups and alerts',
  { timeout: testMsMax },
  async ({ checkout, to, next }) => {
    const bed = bedForTest();
    const world = await startWorld(bed);
    const run = reader(world, await bed.pack(checkout()));

    const tutorial = readFileSync(join(root, 'docs/operate/tutorial.md'), 'utf8')
      .replaceAll('203.0.113.7', bed.first.host)
      .replace(/https:\S+s3\.example\.org\S+/, world.repository)
      .replaceAll('https://example.org', world.receiver)
      .replace('--email', `--directory ${world.directory} --email`);

    for (const [, language, heading, body] of tutorial.matchAll(/^```(\w+)\n\S+ (.*)\n([\s\S]*?)\n```$/gm)) {
      if (language !== 'sh') writeFiles(bed.first.home, { [heading]: body });
      else for (const name of places[heading]) for (const line of body.split('\n')) await run(bed.machine(name), line);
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
    await bed.first.selfman(`upgrade ${await next(bed)}`, upgradeMsMax);
    await expectVersion(bed, to);
    expect(await guestsAt(bed.first)).toBe('ada\n');
    await bed.first.selfman('backups now', upgradeMsMax);
  },
);
