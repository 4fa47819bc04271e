import { afterAll, beforeAll, expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { wantedImagesOf } from '../../../apps/hosting/containers/imageOrder.ts';
import { noPlacements, ownersOf, removalSweeps } from '../../../apps/hosting/index.ts';
import { success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { AppStore } from '../runtime/appStore.ts';
import { AppAdmin } from './appAdmin.ts';
import { AppRemoval } from './appRemoval.ts';
import { withFormerDomains } from './appSetup.ts';

let root: Awaited<ReturnType<typeof openedRecords>>;
beforeAll(async () => {
  root = await openedRecords();
});
afterAll(() => root.close());

/** Deploys an application with a secret. `sets` are the databases and folders of the system. */
async function liveApp(name, service = {}, plan = {}) {
  const store = new AppStore(root.records, async () => (await root.state()).view);
  const admin = new AppAdmin(store, new SecretSeal(undefined), () => undefined);
  const sets = [];
  const data = { admin: { list: async () => success(sets) }, stores: { list: async () => success([]) } };
  const removal = new AppRemoval({
    store,
    data,
    newerSecretsOf: (app, release) => admin.newerSecretsOf(app, release),
    changed: () => undefined,
  });

  const deployment = {
    plan: { services: [{ ...web, ...service }], jobs: [], prepare: '', ...plan },
    packed: Buffer.from(name),
  };
  await expect.poll(async () => (await admin.storeSecrets(name, { KEY: '42' }, true)).ok).toBe(true);
  await admin.deploy(name, deployment);

  const live = (app) => ({
    ...app,
    live: 1,
    rollout: null,
    releases: app.releases.map((one) => ({ ...one, wasLive: true })),
  });
  const { value: before } = await store.change(name, live);
  const read = async () => (await store.apps()).find((app) => app.name === name);
  const hasFiles = async () => (await store.readFiles(before.releases[0].files)) !== undefined;

  return { store, admin, removal, sets, before, deployment, read, hasFiles };
}

test('UNDO-2: an application comes back whole, also after a second removal and a sweep for files', async () => {
  const { store, admin, removal, before, read, hasFiles } = await liveApp('shop');

  for (const by of ['ann', 'ci']) expect((await removal.remove('shop', by)).value).toEqual({ isRestorable: true });
  await store.removeFiles([before.releases[0].files]);

  expect((await removal.list()).value).toMatchObject([{ name: 'shop', by: 'ann', release: 1 }]);
  expect((await admin.rollback('shop', 1, 'ann', true)).error).toContain('selfman apps restore shop');

  await removal.restore('shop', 'ann', false);
  expect(await read()).toEqual(before);
  expect(await hasFiles()).toBe(true);
  expect((await removal.restore('shop', 'ann', false)).error).toBe('shop is not removed');
});

test('it stays while its data exists, and for a week of sweeps after that', async () => {
  const { store, removal, sets, read, hasFiles } = await liveApp('wiki');
  await removal.remove('wiki', 'ann');
  const age = (idleSweeps) => store.change('wiki', (app) => ({ ...app, removal: { ...app.removal, idleSweeps } }));

  await age(removalSweeps - 1);
  sets.push({ app: 'wiki', service: 'web', kind: 'folder' });
  await removal.sweep();
  expect((await read()).removal.idleSweeps).toBe(0);

  sets.pop();
  await age(removalSweeps - 2);
  await removal.sweep();
  expect(await hasFiles()).toBe(true);

  await removal.sweep();
  expect(await read()).toBeUndefined();
  expect(await hasFiles()).toBe(false);
});

test('its return names a secret that was replaced meanwhile, and repeats no interrupted release command', async () => {
  const { admin, removal, deployment, read } = await liveApp('leak');
  await admin.deploy('leak', { ...deployment, plan: { ...deployment.plan, prepare: 'migrate' } });
  await removal.remove('leak', 'ann');
  expect((await admin.setSecrets('leak', { KEY: 'new' })).value).toEqual({ isRestorable: true });

  expect((await removal.restore('leak', 'ann', true)).value).toEqual({ newerSecrets: ['KEY'] });
  expect(await read()).toMatchObject({ live: 1, rollout: { to: 2, phase: 'back' } });
});

test('generated values outlast the sweeps, and are forgotten only after the data that needs them', async () => {
  const { store, admin, removal, sets, read, hasFiles } = await liveApp('vault');
  await admin.storeSecrets('vault', { SERVICE_PASSWORD_DB: 'made up' }, true);
  sets.push({ app: 'vault', service: 'db', kind: 'database' });
  expect((await removal.forget('vault')).error).toContain('delete vault.db');

  sets.pop();
  await removal.remove('vault', 'ann');
  await store.change('vault', (app) => ({ ...app, removal: { ...app.removal, idleSweeps: removalSweeps - 1 } }));
  for (const _ of ['last', 'further']) await removal.sweep();
  expect(Object.keys((await read()).secrets)).toEqual(['SERVICE_PASSWORD_DB']);
  expect(await hasFiles()).toBe(false);

  await removal.forget('vault');
  expect(await read()).toBeUndefined();
});

test('it comes back stopped if its folder was deleted, and without isolation only for an administrator', async () => {
  const { admin, removal, read } = await liveApp('open', { keep: 'data', isolation: 'none' });
  await removal.remove('open', 'ann');
  expect((await removal.restore('open', 'ann', false)).error).toContain('only an administrator');
  expect((await admin.storeSecrets('open', { NODE_OPTIONS: '' }, false)).error).toContain('only an administrator');
  expect(await admin.openFolderProblem('open')).toContain('only an administrator');

  await removal.restore('open', 'ann', true);
  expect(await read()).toMatchObject({ isStopped: true, stops: [{ reason: expect.stringContaining('open.web') }] });
});

test('DOMAIN-3: neither its return nor its next deployment takes a domain that another application has got', async () => {
  const domains = ['kept.example.org', 'taken.example.org'];
  const claimsOf = (names) => names.map((domain) => ({ domain, path: '/', rank: 1 }));
  const remembered = { domains: domains.map((domain) => ({ service: 'web', domain })) };

  const { store, removal, read } = await liveApp('first', { domains }, { remembered });
  await store.change('first', (app) => ({ ...app, claims: claimsOf(domains) }));
  await removal.remove('first', 'ann');
  await liveApp('second', { domains: domains.slice(1) });
  await store.change('second', (app) => ({ ...app, isStopped: true, claims: claimsOf(domains.slice(1)) }));

  const setup = withFormerDomains({}, (await read()).removal.former, await store.apps());
  expect(setup.remembered.domains).toEqual(remembered.domains.slice(0, 1));

  await removal.restore('first', 'ann', true);
  const owners = ownersOf(await store.apps()).filter(({ domain }) => domains.includes(domain));
  expect(Object.fromEntries(owners.map(({ domain, app }) => [domain, app]))).toEqual({
    [domains[0]]: 'first',
    [domains[1]]: 'second',
  });
});

test('it does not come back while another application has its public port', async () => {
  const service = { publicPorts: [{ published: 2222, target: 22 }] };
  const { removal } = await liveApp('git', service);
  await removal.remove('git', 'ann');
  await liveApp('forge', service);

  expect((await removal.restore('git', 'ann', true)).error).toContain('the application forge has the port 2222');
});

test('a deployment after a removal has its secrets, runs its own release command, and frees the old files', async () => {
  const { store, admin, removal, deployment, read, hasFiles } = await liveApp('news', {}, { prepare: 'migrate' });
  const runs = [{ id: 'prepare@v1', release: 1, state: 'done' }];
  await root.records.put(systemRecords.placements.at('news'), { ...noPlacements, runs });
  await removal.remove('news', 'ann');

  await admin.deploy('news', { ...deployment, packed: Buffer.from('other files') });

  expect((await read()).releases).toMatchObject([{ number: 1, secrets: { KEY: expect.anything() } }]);
  expect(await read()).not.toHaveProperty('removal');
  expect((await store.placements()).get('news').runs).toEqual([]);
  await expect.poll(hasFiles).toBe(false);
});

test('the peers keep the images of a removed application', async () => {
  const container = { source: { kind: 'registry', reference: 'box' }, image: { digest: 'sha256:ab' }, mounts: [] };
  const { removal, read } = await liveApp('box', { container });
  await removal.remove('box', 'ann');

  expect(wantedImagesOf([await read()], 'a', [])).toMatchObject([{ digest: 'sha256:ab', isOfRemovedApp: true }]);
});
