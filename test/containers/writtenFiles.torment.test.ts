import { beforeAll, expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf, runIn, shellOf } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const bed = bedForFile();
const single = { 'compose.yaml': 'services: { web: { image: busybox, command: serve 8000, ports: [80:8000] } }' };
const write = [
  'mkdir -p /notes/deep; echo kept > "/notes/deep/a b"; chown 7:8 "/notes/deep/a b"; chmod 640 "/notes/deep/a b"',
  'ln -s /etc/shadow /notes/link; ln "/notes/deep/a b" /notes/same; head -c 40000000 /dev/urandom > /notes/large',
  'rm /bin/cal; rm -r /seeded; mkdir /seeded; echo new > /seeded/only',
].join('; ');
const look = [
  'cat /notes/same; stat -c "%u:%g %a %h" "/notes/deep/a b"; readlink /notes/link; md5sum /notes/large',
  'ls /bin/cal /seeded 2>&1',
].join('; ');
const inWeb = (line: string, app = 'single') => shellOf(bed.first, app, line);
const peerOfWeb = async () => (await instanceOf(bed.first, 'single', 'web')).peer;

beforeAll(() => startWithImages(bed, { busybox: 'busybox' }), testMsMax);

test('what a container writes outside volumes lasts until a restart (CONT-14)', { timeout: testMsMax }, async () => {
  await deployFiles(bed.first, 'single', single);
  await inWeb(write);
  const written = await inWeb(look);
  expect(written).toMatch(/^kept\n7:8 640 2\n\/etc\/shadow\n.*large\n.*cal: No such file.*\n\/seeded:\nonly$/);

  // A visitor writes during the move, and each write that got its answer is there afterwards.
  const first = await peerOfWeb();
  let isMoving = true;
  let lines = 0;
  const visits = (async () => {
    while (isMoving) expect(await inWeb('echo x >> /notes/lines; wc -l < /notes/lines')).toBe(String(++lines));
  })();
  await bed.first.selfman(`drain ${first}`, commandMsMax).finally(() => (isMoving = false));
  await visits;
  await bed.first.selfman(`drain ${first} --undo`);
  expect(await peerOfWeb()).not.toBe(first);
  expect(await inWeb(`${look}; wc -l < /notes/lines`)).toBe(`${written}\n${lines}`);

  await bed.first.selfman('domains add single.test single', commandMsMax);
  await deployFiles(bed.first, 'single', single);
  expect(await inWeb(look)).toBe(written);

  await bed.first.selfman('apps stop single');
  await bed.first.selfman('apps start single', commandMsMax);
  expect(await inWeb(look)).toBe(written);

  const second = bed.machine(await peerOfWeb());
  await second.stopPeer();
  await second.startPeer();
  await eventually(async () => expect(await inWeb(look)).toBe(written));

  await bed.first.selfman('apps restart single', commandMsMax);
  await eventually(async () => expect(await inWeb('ls /notes 2>&1')).toContain('No such file'));
  expect(await inWeb('ls /bin/cal')).toBe('/bin/cal');
});

test('a writable file and nested paths are kept (CONT-13)', { timeout: testMsMax }, async () => {
  const filesOf = (version: number) => ({
    'compose.yaml': `services:
  web:
    image: busybox
    command: serve 8000
    ports: [80:8000]
    environment: { VERSION: ${version} }
    volumes: [./settings.json:/settings.json, ./data/uploads:/uploads]
  side: { image: busybox, command: sleep 9999, init: true, volumes: [./data:/data] }`,
    'settings.json': 'deployed\n',
    'data/uploads/first': 'first\n',
  });

  await deployFiles(bed.first, 'mounts', filesOf(1));
  await inWeb('echo written >> /settings.json; echo second > /uploads/second', 'mounts');
  await deployFiles(bed.first, 'mounts', filesOf(2));

  expect(await inWeb('echo $VERSION; cat /settings.json', 'mounts')).toBe('2\ndeployed\nwritten');
  expect(await runIn(bed.first, 'mounts', 'side', 'cat /data/uploads/*')).toBe('first\nsecond');
});
