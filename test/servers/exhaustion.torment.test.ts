import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { retried } from '../fixtures/guest/guest.ts';
import { appNames } from '../fixtures/guest/guestApps.ts';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { unit } from '../fixtures/guest/guestServer.ts';
import { run } from '../fixtures/peers/processes.ts';

const source = join(import.meta.dirname, '../fixtures/guest/hog.c');
const { server, apps } = guestForTests((shared) => run('gcc', ['-static', '-pthread', source, '-o', `${shared}/hog`]));

const image = 'FROM busybox\nCOPY hog /bin/\n';
const service = 'services: { web: { build: ., ports: ["80"] } }\n';

/** The projects that run `hog` with an argument, without limits of their own. */
const projects = {
  container: (what: string) => ({
    'compose.yaml': service,
    Dockerfile: `${image}CMD httpd -h /www; hog ${what}; sleep 1000\n`,
  }),
  'image-build': (what: string) => ({ 'compose.yaml': service, Dockerfile: `${image}RUN hog ${what}\n` }),
  process: (what: string) => ({ 'selfman.yaml': `services: { work: { command: ./hog ${what}, memory: 1G } }\n` }),
  'process-build': (what: string) => ({
    'selfman.yaml': `build: ./hog ${what}\nservices: { work: { command: sleep 1000 } }\n`,
  }),
};
type Kind = keyof typeof projects;
let hogCount = 0;

/** Begins the deployment of such a project, and removes it after the test. Returns a line that prints all its output. */
async function startHog(kind: Kind, what: 'threads' | 'memory'): Promise<string> {
  // The logs of a removed application stay, so each one has a name of its own.
  const app = `${kind}-${what}-${++hogCount}`;
  await server.writeFiles(app, projects[kind](what));

  const client = await server.run(`cp /mnt/hog ${app}; selfman deploy ./${app} > ${app}.log 2>&1 & echo $!`);
  onTestFinished(async () => {
    await server.outcomeOf(`kill ${client.trim()} || true; selfman apps remove ${app}`);
    await retried(() => server.run('! pgrep -x hog'));
  }, guestMsMax);

  return `cat ${app}.log; selfman logs ${app} || true`;
}

/** Returns the IDs of the peer, its runner, and the servers of the three applications. */
function bystanders(): Promise<string> {
  return server.run(`
    systemctl show --value -p MainPID ${unit}
    for pattern in 'runner/main[.]js' '^node server[.]mjs' '^/usr/lib/postgresql/.*/postgres '; do pgrep -of "$pattern"; done
    pgrep -f '^/bin/sh /bin/serve'`);
}

/** Each write starts processes in an instance, in a container and in the database. */
async function expectOthersWork(): Promise<void> {
  for (const app of appNames) await apps.expectVersion(app);
  await apps.write();

  expect(await server.run('selfman run notes -- echo started < /dev/null')).toContain('started');
}

async function expectThreadsBounded(kind: Kind): Promise<number> {
  const before = await bystanders();
  const output = await startHog(kind, 'threads');
  const line = await retried(() => server.run(`(${output}) | grep -o 'took [0-9]* threads'`));

  await expectOthersWork();
  await server.run('pgrep -x hog');
  expect(await bystanders()).toBe(before);

  return Number(line.split(' ')[1]);
}

async function killCount(): Promise<number> {
  return Number(await server.run("sed -n 's/^oom_kill //p' /proc/vmstat"));
}

describe.each(Object.keys(projects) as Kind[])('%s', { timeout: guestMsMax }, (kind) => {
  test('gets thousands of threads, and stops nothing else when it has taken all', async () => {
    expect(await expectThreadsBounded(kind)).toBeGreaterThan(4_000);
  });

  test('is the only victim when it takes all memory', async () => {
    const before = await bystanders();
    const killsBefore = await killCount();

    await startHog(kind, 'memory');
    await retried(async () => expect(await killCount()).toBeGreaterThan(killsBefore));

    await apps.expectAllServe();
    expect(await bystanders()).toBe(before);
  });
});

test('a command that takes all memory says why it ends', { timeout: guestMsMax }, async () => {
  await server.writeFiles('tool', { 'selfman.yaml': 'services: { work: { command: sleep 1000 } }\n' });
  await server.run('cp /mnt/hog tool; selfman deploy ./tool');

  const { errors } = await server.outcomeOf('selfman run tool -- ./hog memory < /dev/null');

  expect(errors).toContain('too much memory');
  await server.run('selfman apps remove tool');
});

test('the unit of an earlier version is safe, and reported until it is installed again', {
  timeout: guestMsMax,
}, async () => {
  const status = () => server.run('selfman status');

  await server.run(
    `sed -i /TasksMax/d /etc/systemd/system/${unit}; systemctl daemon-reload; systemctl restart ${unit}`,
  );
  await retried(async () => expect(await status()).toContain('The systemd unit of peer a needs installing again'));
  await apps.expectAllServe();
  await expectThreadsBounded('container');

  await server.run(`selfman service --install && systemctl restart ${unit}`);
  await retried(async () => expect(await status()).not.toContain('systemd unit'));
});
