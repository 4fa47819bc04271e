import { expect, test, vi } from 'vitest';
import { version } from '../../src/management/httpApi/index.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { expectVersion, upgradeMsMax } from './maintainedBed.ts';

/** Each upgrade has lines of the command at which peers are killed. The peers restart in the order b, c, a. */
const upgrades: Record<string, string>[] = [
  { 'Peer a installs': 'a' },
  { 'Peer b installs': 'b', 'Peer b has installed': 'b', 'Peer b restarts': 'b' },
  { 'Peer b is healthy': 'c', 'Peer a restarts': 'abc' },
  { 'Peer a is healthy': 'a', 'The peers return': 'c' },
  { 'Peer b keeps': 'b', 'is done': 'abc' },
  { 'Peer b keeps': 'abc' },
];

test('kill -9 at each step of an upgrade ends in one version everywhere', { timeout: 2 * testMsMax }, async () => {
  const bed = bedForTest();
  await bed.startSystem();
  await bed.first.selfman('redis set kept yes');
  let expected = version;

  for (const [i, kills] of upgrades.entries()) {
    const next = `9.0.${i}`;
    const file = await packNext(bed.folder, { version: next, raisesLevel: true });
    const command = bed.first.spawn(`selfman upgrade ${file} --data ./a`);
    let output = '';
    for (const stream of [command.stdout, command.stderr]) stream.on('data', (chunk) => (output += chunk));

    for (const [line, names] of Object.entries(kills)) {
      await vi.waitUntil(() => output.includes(line) || command.stdout.closed, upgradeMsMax);
      expect(output).toContain(line);

      const machines = [...names].map((name) => bed.machine(name));
      await Promise.all(machines.map((machine) => machine.stopPeer('SIGKILL')));
      await Promise.all(machines.map((machine) => machine.startPeer()));
    }

    await vi.waitUntil(() => command.exitCode !== null, upgradeMsMax);
    console.log(output);
    expect(output).toMatch(/is done|all peers run the old version/);

    if (command.exitCode === 0) expected = next;
    await expectVersion(bed, expected);
    await bed.first.selfman('status --wait');
    expect(await bed.first.selfman('redis get kept')).toContain('yes');
  }

  expect(expected).not.toBe(version);
});
