import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readme } from '../fixtures/checkout.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { startBucket } from '../fixtures/testBed/bucket.ts';
import { eventually, expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { deployNotes, expectVideoPlays, publishVideo } from '../fixtures/testBed/systemCheck.ts';

const commandMsMax = 600_000;
/** The manual promises a minute, plus the time of an upload. */
const lossMsMax = 2 * 60_000;

test('one command restores every kind of data after all machines were destroyed under load', {
  timeout: 2 * testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 6 });
  const old = bed.machines.slice(0, 3);
  const [heir, ...others] = bed.machines.slice(3);
  const { first } = bed;
  const [repository] = await Promise.all([startBucket(bed), bed.startSystem(undefined, 3)]);

  writeFileSync(join(first.home, 'policy.yaml'), `backup:\n  repository: ${repository}\n`);
  await first.selfman('policy set policy.yaml');
  writeFileSync(join(heir!.home, 'recovery.json'), await first.selfman('backups key'));

  await deployNotes(bed);
  await publishVideo(first, 'talk');
  await first.selfman('redis SET colour green');
  const user = /rediss:\S+/.exec(await first.selfman('user add shop --role write'))![0];

  const acknowledged: { note: string; atMs: number }[] = [];
  let isOver = false;
  const clients = old.map(async (machine) => {
    for (let i = 0; !isOver; i++) {
      const note = `${machine.name}${i}`;
      await machine.request('notes', '/notes', note).then(
        () => acknowledged.push({ note, atMs: Date.now() }),
        () => undefined,
      );
      await pause(500);
    }
  });
  const notesBefore = (ms: number) => acknowledged.filter(({ atMs }) => atMs < ms).map(({ note }) => note);

  await eventually(async () => expect(acknowledged.length).toBeGreaterThan(20));
  const backupMs = Date.now();
  await first.selfman('backups now', commandMsMax);

  // These come after the last round of backups, and after the recovery file.
  await expect(first.selfman('secrets set notes TOKEN=s3cret')).rejects.toThrow('Give only the name');
  writeFileSync(join(first.home, 'token'), 's3cret');
  await first.selfman('secrets set notes TOKEN < token', commandMsMax);
  await first.run("sed -i 's/keep: data/&\\n    secrets: [TOKEN]/' notes/selfman.yaml");
  await first.selfman('deploy ./notes', commandMsMax);
  await first.selfman('ca rotate');
  writeFileSync(join(bed.clients.home, 'ca.pem'), await first.selfman('ca'));
  await pause(lossMsMax);

  const lossMs = Date.now();
  await Promise.all(old.map((machine) => machine.powerOff()));
  isOver = true;
  await Promise.all(clients);
  for (const { home } of old) rmSync(home, { recursive: true });

  await heir!.startPeer(readme('selfman start').replace('203.0.113.7', heir!.host));
  for (const machine of others) await machine.join(heir!);
  console.log(await heir!.selfman('backups restore recovery.json --take-over 2>&1', commandMsMax));

  await expectNotes(heir!, 'notes', notesBefore(lossMs - lossMsMax));
  expect(JSON.parse(await heir!.request('notes', '/lines'))).toEqual(expect.arrayContaining(notesBefore(backupMs)));
  expect(await heir!.selfman('run notes -- printenv TOKEN')).toBe('s3cret\n');
  for (const machine of others) await expectVideoPlays(machine, 'talk');

  const url = user.replace(first.host, heir!.host);
  expect(await bed.clients.run(`redis-cli --cacert ca.pem -u ${url} GET colour`)).toBe('green\n');

  const restored = new Set(JSON.parse(await heir!.request('notes', '/notes')));
  const firstLost = acknowledged.find(({ note }) => !restored.has(note));
  console.log(`PostgreSQL lost the last ${Math.round((lossMs - (firstLost?.atMs ?? lossMs)) / 1_000)} s.`);

  await untilCopiesFollow(heir!, commandMsMax);
  await heir!.selfman('backups now', commandMsMax);
  expect(await heir!.selfman('backups')).toContain('(of system');
});
