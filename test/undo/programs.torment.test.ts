import { beforeAll, expect, test, vi } from 'vitest';
import { setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf, runIn } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { startWriting } from '../fixtures/testBed/steadyWriter.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

vi.setConfig({ testTimeout: testMsMax });

const bed = bedForFile({ machines: 1 });

const curl = (app, path, options = '') =>
  bed.first.run(`curl --silent --fail --max-time 60 -H 'host: ${app}.localhost' ${options} 'http://127.0.0.1${path}'`);

async function failedOutputOf(deployment) {
  const output = await deployment.then(
    () => 'it has succeeded',
    ({ message }) => message,
  );
  console.log(output);

  return output;
}

beforeAll(async () => {
  const images = { mariadb: 'mariadb', 'postgres:15': 'postgres', busybox: 'busybox' };
  await startWithImages(bed, { ...images, jupyterhub: 'jupyterhub', mediawiki: 'mediawiki' });
  await setUpBackups(bed);
}, 3 * testMsMax);

test('JupyterHub migrates MariaDB and then fails, and the old version serves again with every write', async () => {
  const api = (path, options = '') =>
    curl('hub', `/hub/api${path}`, `-H 'authorization: token token-of-the-test' ${options}`);
  const deploy = (web) =>
    deployFiles(
      bed.first,
      'hub',
      {
        'compose.yaml': `services:
  web: { image: jupyterhub, ports: ["8081"], volumes: [/srv/jupyterhub], depends_on: { db: { condition: service_healthy } }, ${web} }
  db:
    image: mariadb
    healthcheck: { test: mariadb -uhub -psecret -h127.0.0.1 -e 'do 1', interval: 1s, start_period: 300s }
    environment: { MYSQL_DATABASE: hub, MYSQL_USER: hub, MYSQL_PASSWORD: secret }`,
      },
      '2>&1',
    );

  await deploy('');
  const writer = startWriting((number) => api(`/users/user${number}`, '-X POST'));
  await writer.untilMore();

  // The new version checks the name of this user only after its migration.
  const command =
    '[/opt/new/bin/jupyterhub, -f, /etc/jupyterhub.py, --upgrade-db, "--Authenticator.admin_users=no/name"]';
  expect(await failedOutputOf(deploy(`command: ${command}, environment: { PATH: "/opt/new/bin:/usr/bin" }`))).toMatch(
    /The data is back.*v1 serves all requests/s,
  );
  expect(await bed.first.selfman('logs hub.web -n 2000')).toContain('Running upgrade');

  await writer.untilMore();
  const acknowledged = await writer.stop();
  expect(JSON.parse(await api('/'))).toEqual({ version: '2.3.1' });
  expect(JSON.parse(await api('/users?limit=200')).map(({ name }) => name)).toEqual(
    expect.arrayContaining(acknowledged.map((number) => `user${number}`)),
  );
});

test('MediaWiki migrates PostgreSQL and its uploads and then fails, and the old version serves again with every upload', async () => {
  const deploy = (variables) =>
    deployFiles(
      bed.first,
      'wiki',
      {
        'compose.yaml': `services:
  web: { image: mediawiki, ports: ["80"], volumes: [/var/lib/mediawiki/images], depends_on: [db], environment: { ${variables} } }
  db:
    image: postgres:15
    environment: { POSTGRES_USER: wiki, POSTGRES_PASSWORD: secret }`,
      },
      '2>&1',
    );

  async function upload(number) {
    const form = `-F action=upload -F format=json -F 'token=+\\' -F filename=N${number}.txt -F 'file=upload ${number};filename=n.txt'`;
    expect(JSON.parse(await curl('wiki', '/api.php', form)).upload.result).toBe('Success');
  }

  await deploy('EXTENSIONS: ""');
  await bed.first.selfman('backups now', commandMsMax);
  const writer = startWriting(upload);
  await writer.untilMore();

  // Its last step removes half of the uploads, and fails.
  const migration = `EXTENSIONS: AbuseFilter OATHAuth, AFTER_UPDATE: "rm -r ${[...'01234567x'].map((name) => `images/${name}`).join(' ')}"`;
  expect(await failedOutputOf(deploy(migration))).toMatch(/The data is back.*v1 serves all requests/s);
  expect(await bed.first.selfman('logs wiki.web -n 5000')).toContain('Creating abuse_filter table');

  await writer.untilMore();
  const acknowledged = await writer.stop();
  const { allimages } = JSON.parse(
    await curl('wiki', '/api.php?action=query&list=allimages&ailimit=500&format=json'),
  ).query;
  for (const number of acknowledged) {
    const { url } = allimages.find(({ name }) => name === `N${number}.txt`);
    expect(await curl('wiki', new URL(url).pathname)).toBe(`upload ${number}`);
  }

  expect(
    await runIn(bed.first, 'wiki', 'db', `psql -Atc "select count(*) from pg_tables where tablename = 'abuse_filter'"`),
  ).toBe('0');
});

test('POINT-4: while another service serves, no older image starts on a volume that a newer one has changed', async () => {
  const deploy = (start) =>
    deployFiles(
      bed.first,
      'pair',
      {
        'compose.yaml': `services:
  web: { image: busybox, ports: ["80"] }
  files: { build: ., volumes: [/data], entrypoint: [/start] }`,
        Dockerfile: 'FROM busybox\nCOPY start /start',
        start: `#!/bin/sh\nchmod 700 /data\n${start}\nexec serve`,
      },
      '2>&1',
    );
  const releaseOfFiles = async () =>
    (await reportOf(bed.first, 'pair')).instances.find(({ service }) => service === 'files')?.release;

  await deploy('[ ! -e /data/new ] || exit 1');
  expect(await failedOutputOf(deploy('exit 1'))).toContain('v1 serves all requests');
  expect(await releaseOfFiles()).toBe(1);

  expect(await failedOutputOf(deploy('touch /data/new; exit 1'))).toMatch(
    /because web kept serving.*files keeps the image of v3.*--with-data/s,
  );
  await expect.poll(releaseOfFiles, { timeout: commandMsMax }).toBe(3);

  expect(await bed.first.selfman('rollback pair --with-data', commandMsMax)).toContain('v1 is live');
  expect(await releaseOfFiles()).toBe(1);
});
