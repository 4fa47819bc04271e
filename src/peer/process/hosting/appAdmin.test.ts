import { afterAll, beforeAll, expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { withAddedDomain } from '../../../apps/hosting/document/index.ts';
import { type HostReport, noPlacements } from '../../../apps/hosting/index.ts';
import { orderFor } from '../../../apps/hosting/order.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { replyTo } from '../appRoutes/index.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { AppStore } from '../runtime/appStore.ts';
import { withOpenedLogins } from '../runtime/openedLogins.ts';
import { AppAdmin } from './appAdmin.ts';
import { appReports } from './appReports.ts';
import { setupOf } from './appSetup.ts';

const host: HostReport = {
  peer: 'a',
  life: '',
  ingress: '',
  relay: '',
  isLeaving: false,
  hasRoom: true,
  instances: [],
  traffic: [],
  freeBytes: 5 * 2 ** 30,
};

let records: Awaited<ReturnType<typeof openedRecords>>;
beforeAll(async () => {
  records = await openedRecords();
});
afterAll(() => records.close());

test('a service gets no more instances than the policy allows and the peers have memory for', async () => {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const admin = new AppAdmin(store, new SecretSeal(undefined), () => undefined);
  const services = [{ ...web, memoryBytes: 2 ** 29 }];
  const deploy = () => admin.deploy('shop', { plan: { services, jobs: [], prepare: '' }, packed: Buffer.from('x') });
  await expect.poll(async () => (await deploy()).ok).toBe(true);
  await records.records.put(systemRecords.hostReports.at('a'), host);
  const scale = async (min: number, max: number) => {
    const done = await admin.scale('shop', 'web', { min, max });
    return done.ok ? done.value.instances : done.error;
  };
  expect(await scale(10, 10)).toEqual({ min: 10, max: 10 });
  expect(await scale(11, 20)).toBe(
    'web: 11 instances need 5.5 GB of memory, and 5.0 GB are free on 1 peer. At most 10 fit',
  );
  await store.change('shop', (app) => ({ ...app!, allowed: { instances: 4, memoryBytes: 2 ** 40 } }));
  expect(await scale(2, 8)).toEqual({ min: 2, max: 4 });
  expect(await scale(5, 8)).toBe(
    'the policy allows 4 instances of a service (guardrails.instances), and web was to get 5',
  );
});

test('without a file, a release gets all secrets but those that Selfman sets, also one that does not start', async () => {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const admin = new AppAdmin(store, new SecretSeal(undefined), () => undefined);
  const plan = { services: [web], jobs: [], prepare: '' };
  const passed = async () =>
    (await store.apps())?.find(({ name }) => name === 'chat')?.releases.at(-1)?.services[0]?.secrets;
  await expect.poll(async () => (await admin.setSecrets('chat', { FIRST: '1' })).ok).toBe(true);
  await admin.deploy('chat', { plan: { ...plan, hasAllSecrets: true }, packed: Buffer.from('x') });
  expect(await passed()).toEqual(['FIRST']);
  const values = { FIRST: undefined, APP_KEY: 'key', REDIS_URL: 'url', PORT: '3000', APP_NAME: 'other' };
  expect(await admin.setSecrets('chat', values)).toMatchObject({ value: { release: 2, unused: ['PORT', 'APP_NAME'] } });
  expect(await passed()).toEqual(['APP_KEY', 'REDIS_URL']);
  const listed = { ...plan, services: [{ ...web, secrets: ['APP_KEY'] }] };
  expect(await admin.check('chat', listed)).toMatchObject({ value: ['REDIS_URL', 'PORT', 'APP_NAME'] });
});

test('the secret of a password must exist, stays while it is used, and only the runner gets its value', async () => {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const seal = new SecretSeal(undefined);
  const admin = new AppAdmin(store, seal, () => undefined);
  const plan = { services: [{ ...web, basicAuth: [{ name: 'alice', secret: 'DOOR' }] }], jobs: [], prepare: '' };
  await expect.poll(async () => (await admin.check('wiki', plan)).error).toContain('DOOR has no value');

  await admin.setSecrets('wiki', { DOOR: 'first' });
  await admin.deploy('wiki', { plan, packed: Buffer.from('x') });
  expect(await admin.setSecrets('wiki', { DOOR: 'hush' })).toEqual({
    ok: true,
    value: { release: 2, changedSecrets: ['DOOR'] },
  });
  expect((await admin.setSecrets('wiki', { DOOR: undefined })).error).toContain('uses the secret DOOR');

  const app = (await store.apps())!.find(({ name }) => name === 'wiki')!;
  const [route] = orderFor('a', [{ app, placed: noPlacements }], [], new Set()).routes;
  expect(withOpenedLogins(route!, seal).logins).toEqual([{ name: 'alice', secret: 'hush' }]);
  expect(withOpenedLogins({ ...route!, logins: [{ name: 'a', secret: 'sealed:AA' }] }, seal).logins).toEqual([]);
  expect(JSON.stringify(appReports({ apps: [app], placements: new Map(), hosts: [], figures: [] }))).not.toContain(
    'hush',
  );
});

/** Deploys an application. `finish` makes the target of its rollout live. */
async function liveApp(name: string, service = web) {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const admin = new AppAdmin(store, new SecretSeal(undefined), () => undefined);
  const finish = () =>
    store.change(name, (app) => ({
      ...app,
      live: app.rollout.to,
      rollout: { ...app.rollout, phase: 'live' },
      releases: app.releases.map((one) => ({ ...one, wasLive: true })),
    }));

  const deployment = { plan: { services: [service], jobs: [], prepare: '' }, packed: Buffer.from('x') };
  await expect.poll(async () => (await admin.deploy(name, deployment)).ok).toBe(true);
  await finish();

  const add = (domain: string) => admin.changeDomains(name, (plan) => withAddedDomain(plan, domain), false);
  const read = async () => (await store.apps()).find((app) => app.name === name);
  return { admin, finish, add, read, deployment };
}

test('each rollback returns to the release that served before, and names what that lacks', async () => {
  const { admin, finish, add } = await liveApp('blog');

  for (const domain of ['a.example.org', 'b.example.org']) {
    await add(domain);
    await finish();

    expect((await admin.rollback('blog', undefined, 'ann', false)).value).toEqual({ release: 1, dropped: [domain] });
    await finish();
  }
});

test('UNDO-1: the rollback of a change of secrets names them, and the next release has the newest ones', async () => {
  const { admin, finish, read, deployment } = await liveApp('leak');
  for (const values of [
    { KEY: 'leaked', SAME: '1' },
    { KEY: 'new', SAME: '1', ADDED: '2' },
  ]) {
    await admin.setSecrets('leak', values);
    await finish();
  }

  const names = ['ADDED', 'KEY'];
  const { secrets, releases } = await read();
  expect(releases.at(-1).changedSecrets).toEqual(names);
  expect((await admin.rollback('leak', 2, 'ann', true)).value).toMatchObject({
    changedSecrets: names,
    newerSecrets: names,
  });
  expect((await admin.revertSecret('leak', 'KEY', true)).error).toContain('must wait for the rollout');

  await finish();
  await admin.deploy('leak', deployment);
  expect((await read()).releases.at(-1).secrets).toEqual(secrets);
});

test('UNDO-3: a rollback keeps a newer secret and a password, and leaves the old values to a restore', async () => {
  const { admin, finish, read, deployment } = await liveApp('door');
  const deploy = (more) =>
    admin.deploy('door', { ...deployment, plan: { ...deployment.plan, services: [{ ...web, ...more }] } });
  const basicAuth = [{ name: 'ann', secret: 'DOOR' }];

  await admin.storeSecrets('door', { KEY: 'leaked' }, true);
  await deploy({ secrets: ['KEY'], command: 'old' });
  await finish();
  await admin.setSecrets('door', { KEY: 'new', DOOR: 'hush' });
  await finish();
  await deploy({ secrets: ['KEY'], basicAuth });
  await finish();

  const changed = { release: 5, keptSecrets: ['KEY'], keptPasswords: ['web'] };
  expect((await admin.rollback('door', 2, 'ann', true)).value).toEqual(changed);
  await finish();

  const { releases, secrets } = await read();
  expect(releases.at(-1)).toMatchObject({ services: [{ command: 'old', basicAuth }], secrets, copyOf: 2 });
  expect(releases[1].secrets.KEY).not.toBe(secrets.KEY);

  expect((await admin.rollback('door', 2, 'ann', true)).value.release).toBe(5);
  await finish();
  expect((await admin.rollback('door', undefined, 'ann', true)).value.release).toBe(1);
});

test('a secret returns to its value in the live release, or to none', async () => {
  const { admin, finish, read } = await liveApp('typo');
  await admin.setSecrets('typo', { KEY: 'good' });
  await finish();
  await admin.storeSecrets('typo', { KEY: 'bad', ADDED: '1' }, true);
  expect(admin.newerSecretsOf(await read())).toEqual(['ADDED', 'KEY']);

  for (const secret of ['KEY', 'ADDED']) await admin.revertSecret('typo', secret, true);

  expect(admin.newerSecretsOf(await read())).toEqual([]);
  expect((await admin.revertSecret('typo', 'constructor', true)).error).toBe('typo has no secret constructor');
});

test('after a rollback, a new secret takes no removed one from the release that needs it', async () => {
  const { admin, finish, read, deployment } = await liveApp('old');
  await admin.storeSecrets('old', { KEY: 'needed' }, true);
  for (const secrets of [['KEY'], []]) {
    await admin.deploy('old', { ...deployment, plan: { ...deployment.plan, services: [{ ...web, secrets }] } });
    await finish();
  }
  await admin.setSecrets('old', { KEY: undefined });
  await admin.rollback('old', 2, 'ann', true);

  expect((await admin.setSecrets('old', { OTHER: '1' })).value.changedSecrets).toEqual(['OTHER']);
  expect((await read()).releases.at(-1).secrets).toHaveProperty('KEY');
});

test('a release stays while a job of it runs, however many deployments follow', async () => {
  const { admin, finish, read, deployment } = await liveApp('busy');
  const runs = [{ id: 'nightly@1', release: 1, state: 'begun' }];
  await records.records.put(systemRecords.placements.at('busy'), { ...noPlacements, runs });

  for (let i = 0; i < 8; i++) {
    await admin.deploy('busy', deployment);
    await finish();
  }

  expect((await read()).releases.map(({ number }) => number)).toEqual([1, 4, 5, 6, 7, 8, 9]);
});

test('only an administrator changes a release without isolation', async () => {
  const { admin, add } = await liveApp('open', { ...web, isolation: 'none', keep: 'data' });
  expect(await admin.openFolderProblem('open')).toContain('only an administrator');

  const results = [
    await add('c.example.org'),
    await admin.rollback('open', 1, 'ann', false),
    await admin.setSecrets('open', { A: '' }, false),
    await admin.revertSecret('open', 'A', false),
  ];

  for (const { error } of results) expect(error).toContain('only an administrator');
  for (const result of results) expect((await replyTo(result)).status).toBe(403);
});

test('a domain that is added again makes no release, and another application cannot add it', async () => {
  const owner = await liveApp('owner');
  const other = await liveApp('latecomer');
  await owner.add('taken.example.org');
  await owner.finish();

  expect((await owner.add('taken.example.org')).value).toEqual({});
  expect((await other.add('taken.example.org')).error).toContain('Choose another domain, or run');
});

test('DOMAIN-4: a change of domains repeats no migration, and neither a slow nor a failed deployment undoes it', async () => {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const seal = new SecretSeal(undefined);
  const admin = new AppAdmin(store, seal, () => undefined);
  const plan = { services: [web], jobs: [], prepare: 'migrate', remembered: {} };
  const deploy = (before?) => admin.deploy('news', { plan, packed: Buffer.from('x'), before });
  const add = () => admin.changeDomains('news', (one) => withAddedDomain(one, 'news.example.org'), true);
  const settleOn = async (live) => {
    const served = (app) => app.releases.map((one) => ({ ...one, wasLive: one.number <= live }));
    return (await store.change('news', (app) => ({ ...app, live, rollout: null, releases: served(app) }))).value;
  };

  await expect.poll(async () => (await deploy()).ok).toBe(true);
  expect((await add()).error).toContain('must wait for the rollout of news v1');

  const before = await settleOn(1);
  await add();
  expect((await store.apps()).find(({ name }) => name === 'news').rollout).toMatchObject({ to: 2, phase: 'first' });
  expect((await deploy(before)).error).toContain('have changed meanwhile');

  expect((await deploy(await settleOn(2))).value).toBe(3);
  expect(setupOf(await settleOn(2), undefined, seal).remembered.domains).toMatchObject([
    { domain: 'news.example.org' },
  ]);
});

test('DOMAIN-4: neither a deployment nor a secret drops an address that another command has added meanwhile', async () => {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const admin = new AppAdmin(store, new SecretSeal(undefined), () => undefined);
  const planOf = (domains) => ({ services: [{ ...web, domains }], jobs: [], prepare: '' });
  const deploy = (domains, before?) =>
    admin.deploy('blog', { plan: planOf(domains), packed: Buffer.from('x'), before });
  const blog = async () => (await store.apps()).find(({ name }) => name === 'blog');

  await expect.poll(async () => (await deploy([])).ok).toBe(true);
  const before = await blog();
  await deploy(['blog.example.org'], before);
  expect((await deploy([], before)).error).toContain('blog got blog.example.org during this deployment');

  const domains = ['blog.example.org', 'www.blog.example.org'];
  await Promise.all([admin.setSecrets('blog', { KEY: 'value' }), deploy(domains, await blog())]);
  expect((await blog()).releases.at(-1)).toMatchObject({
    services: [{ domains }],
    secrets: { KEY: expect.anything() },
  });
});
