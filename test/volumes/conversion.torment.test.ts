import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { processesOf } from '../../bench/hosting/data/dataSystem.mjs';
import { attempt } from '../../src/foundation/base/index.ts';
import { sized } from '../fixtures/size.ts';
import { imageIn, mountIn } from '../fixtures/testBed/volumeFiles.ts';
import { FolderSystem, patience, replacedOn, shellApp } from './copiedFolders/shellApp.ts';

const fill = `cd data; mkdir -p deep/empty; head -c 30M /dev/urandom | split -b 100k - deep/part; ln -s deep link
  truncate -s 20M sparse; touch "$(printf '\\377')"; chmod 640 sparse`;
const digest = "cd data; { find . -printf '%p %y %m %l\\n'; find . -type f -exec sha1sum {} +; } | sort | sha1sum";

const runs = (peer, text) =>
  processesOf(peer).some((pid) => attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.includes(text));

/** Each application is converted until one step has begun. */
const allSteps = {
  ordered: async (apps, _peer, app) => (await apps.data(app)).isConverting,
  formatting: (_apps, peer, app) => existsSync(imageIn(peer.data, `${app}.web`)),
  copying: (_apps, peer, app) => existsSync(join(mountIn(peer.data, `${app}.web`), 'draft/deep')),
  verifying: (_apps, peer) => runs(peer, 'tar --compare'),
  verified: (_apps, peer, app) => existsSync(join(mountIn(peer.data, `${app}.web`), 'own/files')),
};

const steps = sized({ small: { copying: allSteps.copying }, large: allSteps });

test('a conversion whose machine is killed at any step loses nothing (VOL-10)', { timeout: 1_800_000 }, async () => {
  const apps = await FolderSystem.of(3);
  const convert = (app) => apps.selfman(['apps', 'convert', `${app}.web`]);
  const digests = {};

  for (const app of Object.keys(steps)) {
    expect(await apps.deployFiles(shellApp, app)).toMatch(/a runs with SELFMAN_VOLUMES=off.*can damage any database/);
    await apps.inside(fill, app);
    digests[app] = await apps.inside(digest, app);
  }
  await expect(convert('copying')).rejects.toThrow('not all peers with a copy can mount volumes');

  vi.unstubAllEnvs();
  for (const peer of apps.running) {
    await peer.stop();
    await apps.system.start(peer);
    for (const app of Object.keys(steps)) await apps.untilWhole(app);
  }
  expect(await apps.selfman(['status']).catch(String)).toContain('selfman apps convert');

  for (const [i, [app, isReached]] of Object.entries(steps).entries()) {
    const expectWhole = () => expect.poll(() => apps.inside(digest, app).catch(String), patience).toBe(digests[app]);
    await expectWhole();

    const holder = apps.peer((await apps.untilWhole(app)).primary);
    const command = convert(app).catch(String);
    await expect.poll(() => isReached(apps, holder, app), { ...patience, interval: 5 }).toBe(true);
    await apps.crash(holder, true);

    // The machine stays away until no unfinished volume is left, or returns at once. A copied folder waits for it.
    const isSettled = (report) => report !== undefined && !(report.isVolume && report.isConverting);
    if (i % 2 === 0) await expect.poll(() => apps.data(app), patience).toSatisfy(isSettled);
    await apps.system.start(holder);
    await command;
    await expectWhole();

    if (!(await apps.untilWhole(app)).isVolume) expect(await convert(app)).toContain('is a replicated volume');
    await expectWhole();

    const { primary } = await apps.untilWhole(app);
    expect(replacedOn(apps.peer(primary)).some((path) => path.includes(app) && existsSync(join(path, 'sparse')))).toBe(
      true,
    );
  }

  await expect(convert('copying')).rejects.toThrow('is a volume already');
});
