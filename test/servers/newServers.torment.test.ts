import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readme, root } from '../fixtures/checkout.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { Guest, guestAddress, hostAddress, retried } from '../fixtures/guest/guest.ts';
import { bareImage } from '../fixtures/guest/guestImage.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';

const shop = {
  'compose.yaml': `services:
  web: { build: ., ports: ['80'], volumes: [data:/data] }
  db: { image: 'pgvector/pgvector:pg17', environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: top } }
volumes: { data: {} }`,
  Dockerfile: 'FROM busybox\nRUN printf open > /www/index.html\n',
};

test('the first lines of the README deploy a Compose file on a new guest and two new servers, and a laptop enters it', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest();
  const registry = await new Registry(bed).start();
  await registry.push(await testImage('busybox'), 'busybox');
  await registry.push(await testImage('pgvector'), 'pgvector/pgvector:pg17');

  const { laptop, mirror, mirrorOptions } = await serversForTest(bed, ['b', 'c'], {
    program: join(root, 'bin/selfman.js'),
  });
  const guest = new Guest(2_560, bed.network.hub);
  onTestFinished(() => guest.remove(), testMsMax);

  await guest.start(bareImage);
  await guest.run(`
    ip route add default via ${hostAddress}
    echo 'AuthorizedKeysFile /mnt/key.pub .ssh/authorized_keys' > /etc/ssh/sshd_config.d/0.conf
    systemctl reload ssh`);
  await guest.writeFiles('/', mirror.settingsFor('trixie'));
  await guest.writeFiles('.ssh', { authorized_keys: laptop.publicKey });
  await laptop.meet('a', guestAddress);

  const hub = `[[registry]]\nprefix = "docker.io"\nlocation = "${registry.address}"\ninsecure = true`;
  for (const name of 'abc')
    await laptop.on(
      name,
      `mkdir -p /etc/containers/registries.conf.d; echo '${hub}' > /etc/containers/registries.conf.d/hub.conf`,
    );

  await laptop.run(`${readme('selfman machine add')} --no-certificates ${mirrorOptions}`, addMsMax);

  writeFiles(join(laptop.home, 'shop'), shop);
  await laptop.run(`env --chdir shop ${readme('selfman deploy --domain')}`, addMsMax);

  for (const address of [guestAddress, bed.machine('b').address, bed.machine('c').address]) {
    const page = await retried(() => laptop.run(`curl --fail --header 'Host: shop.example.org' http://${address}/`));
    expect(page).toBe('open');
  }

  expect(await laptop.run('selfman exec shop.web <<END\ncat /www/index.html\nEND')).toBe('open');

  const proxy = laptop.spawn('selfman proxy shop.db');
  onTestFinished(() => void proxy.kill());
  let output = '';
  for (const stream of [proxy.stdout, proxy.stderr]) stream.on('data', (chunk) => (output += chunk));

  await expect.poll(() => output, { timeout: testMsMax }).toMatch(/^postgres.*\n/m);
  expect(await laptop.run(`psql -XAtw ${/^postgres.*/m.exec(output)![0]} -c 'select user'`)).toBe('shop\n');
});
