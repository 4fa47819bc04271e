import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { pause, run } from '../fixtures/peers/processes.ts';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { type Mirror, nodeSite } from '../fixtures/testBed/mirror.ts';
import { publishUpdate } from '../fixtures/testBed/securityUpdates.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import { conditionsAt, failureOf, startAlerts } from './ledgerServers.ts';

const names = ['a', 'b', 'c'];
const targets = names.map((name) => `root@${name}.example.org`).join(' ');

/** Publishes a Node that tells its version, and runs nothing. Returns the options that name it. */
async function publishBrokenNode({ folder, url }: Mirror): Promise<string> {
  const site = join(folder, 'broken');
  const file = `node-v26.999.0-linux-${process.arch}.tar.gz`;
  writeFiles(site, { 'node/bin/node': '#!/bin/sh\n[ "$1" = --version ]\n' });
  mkdirSync(join(site, 'v26.999.0'));
  await run('sh', ['-ec', `chmod +x node/bin/node; tar czf v26.999.0/${file} node`], undefined, site);

  const hash = createHash('sha256')
    .update(readFileSync(join(site, 'v26.999.0', file)))
    .digest('hex');
  writeFiles(site, { 'SHASUMS256.txt': `${hash}  ${file}\n` });
  return `--node-mirror ${url}/broken --node-checksums ${site}/SHASUMS256.txt`;
}

test('a broken runc, a Node that does not start and a machine that never returns each stop the round', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest({ machines: 4 });
  const { laptop, server, mirror, mirrorOptions } = await serversForTest(bed, [...names, 'd']);
  const { alerts, setMaintenance } = startAlerts(bed, laptop);
  const onAll = (line: string) => Promise.all(names.map((name) => laptop.on(name, line)));
  const updatedIn = async (name: string) => {
    const versions = await onAll(`dpkg-query --show ${name}`);
    return names.filter((_, i) => versions[i].includes('+update'));
  };

  const earlier = await nodeSite('nodejs=26.2');
  symlinkSync(earlier, join(mirror.folder, 'earlier'));
  const withEarlierNode = `--node-mirror ${mirror.url}/earlier --node-checksums ${earlier}/SHASUMS256.txt`;

  await laptop.run(`selfman machine add --no-certificates ${targets} ${withEarlierNode}`, addMsMax);
  await setMaintenance({ timeout: '100 s' });

  await publishUpdate(
    mirror,
    'runc',
    `printf '#!/bin/sh\\necho no good >&2; exit 1' > "$(find . -type f -name runc -path '*bin/*')"`,
  );
  expect(await failureOf(laptop, 'selfman machine update')).toMatch(
    /no longer passes the self-test "container".*no good/,
  );

  const [broken, ...more] = await updatedIn('runc');
  expect(more).toEqual([]);
  await eventually(async () => expect(alerts()).toContain(`maintenance-stopped/${broken}`));
  expect(await conditionsAt(laptop)).toContain(`self-test/${broken}`);
  expect(await failureOf(laptop, 'selfman machine check')).toMatch(`${broken}, container: The test has failed`);

  // Neither a second request nor the loop passes the machine that is still broken.
  await setMaintenance({ timeout: '100 s', mode: 'act', window: '00:00-24:00' });
  expect(await failureOf(laptop, 'selfman machine update')).toContain(`${broken} has failed`);
  await pause(20_000);
  expect(await updatedIn('runc')).toEqual([broken]);

  await setMaintenance({ timeout: '100 s' });
  await publishUpdate(mirror, 'runc');
  expect(await laptop.run('selfman machine update', addMsMax)).toContain('All machines are up to date');
  expect(await updatedIn('runc')).toEqual(names);

  const [version] = await onAll('/opt/selfman/node/bin/node --version');
  const refused = await failureOf(laptop, `selfman machine update ${await publishBrokenNode(mirror)}`);
  expect(refused).toContain('The new Node was taken back, because its peer does not start with it');
  expect(await onAll('/opt/selfman/node/bin/node --version')).toEqual(names.map(() => version));
  await laptop.run('selfman status --wait');

  const changed = await laptop.run(`selfman machine update ${mirrorOptions}`, addMsMax);
  expect(changed.match(/Debian 13 +26\.(?!2\.)/g)).toHaveLength(3);

  for (const name of names) server(name).returns = false;
  await publishUpdate(
    mirror,
    'catatonit',
    `printf '#!/bin/sh\\ntouch /run/reboot-required' > DEBIAN/postinst; chmod +x DEBIAN/postinst`,
  );
  await setMaintenance({ timeout: '100 s', mode: 'act', window: '00:00-24:00' });
  expect(await failureOf(laptop, 'selfman machine update')).toContain('has not returned');

  const [lost, ...others] = names.toSorted((a, b) => server(b).reboots.length - server(a).reboots.length);
  await eventually(async () => expect(alerts()).toContain(`the machine of ${lost} has not returned`));
  await eventually(async () => expect(alerts()).toContain(`Peer ${lost} is dead`));
  for (const name of others) expect(await laptop.on(name, 'dpkg-query --show catatonit')).not.toContain('+update');

  await setMaintenance({});
  await laptop.run(`selfman machine replace ${lost} root@d.example.org ${mirrorOptions}`, addMsMax);
  expect(await laptop.run('selfman status')).toContain('survives now: 1 failure');
  await eventually(async () => expect((await conditionsAt(laptop)).join()).not.toContain('maintenance'));
  expect(others.flatMap((name) => server(name).reboots)).toEqual([]);
});
