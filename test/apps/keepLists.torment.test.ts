import { beforeAll, expect, test } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';

const options = { timeout: testMsMax };
const bed = bedForFile();

const run = (app: string, line: string) => bed.first.selfman(`run ${app} -- ${shellWord(line)} < /dev/null`);
const deploy = (app: string, keep: string, more = '') =>
  deployFiles(bed.first, app, {
    'selfman.yaml': `services:\n  web: { command: 'exec busybox httpd -f -p 127.0.0.1:$PORT', keep: ${keep} }\n${more}`,
    'index.html': app,
    'var/uploads/seed': 'seed',
  });

beforeAll(async () => {
  await bed.startSystem();
}, testMsMax);

test('a folder that becomes one of a list keeps its files, also after a rollback', options, async () => {
  await deploy('grown', 'data');
  await run('grown', 'printf a > data/a');
  await expect(deploy('grown', '[db, var/uploads]')).rejects.toThrow('would not find the files');

  await deploy('grown', '[var/uploads, data]', 'release: printf b > var/uploads/b');
  expect(await run('grown', 'cat "$DATA_DIR/a" data/a var/uploads/*')).toBe('aabseed');

  await bed.first.selfman('rollback grown');
  expect(await bed.first.request('grown', '/data/a')).toBe('a');

  await deploy('grown', '[data, var/uploads], isolation: none');
  expect(await bed.first.request('grown', '/data/a')).toBe('a');
  expect(await bed.first.request('grown', '/var/uploads/b')).toBe('b');
});

test('all folders of a list are seen by jobs and by files, backed up and copied', options, async () => {
  const { first } = bed;
  await setUpBackups(bed);
  await deploy(
    'shop',
    '[data, var/uploads]',
    `build: 'true'\njobs:\n  mark: { schedule: '* * * * *', command: printf job > var/uploads/job }`,
  );

  await first.selfman('files get shop.web ./copy var/uploads');
  await first.selfman('files put shop.web ./copy data');
  await eventually(() => first.request('shop', '/var/uploads/job'), 120_000);

  await first.selfman('backups now');
  const savedAt = new Date().toISOString();

  await run('shop', 'rm data/seed var/uploads/seed');
  await first.selfman(`restore --folder shop.web --at ${savedAt}`);
  await untilCopiesFollow(first);

  const lost = bed.machine((await eventually(() => instanceOf(first, 'shop', 'web'))).peer);
  const survivor = bed.machines.find((one) => one !== lost)!;
  await lost.powerOff();

  for (const path of ['/data/seed', '/var/uploads/seed'])
    expect(await eventually(() => survivor.request('shop', path), 120_000)).toBe('seed');
});
