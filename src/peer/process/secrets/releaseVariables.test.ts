import { afterAll, beforeAll, expect, test } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { readCompose, valuesSchema } from '../../../apps/hosting/document/index.ts';
import { expand } from '../../../apps/hosting/index.ts';
import { success } from '../../../foundation/base/index.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { AppAdmin } from '../hosting/appAdmin.ts';
import { setupOf } from '../hosting/appSetup.ts';
import { AppStore } from '../runtime/appStore.ts';

const seal = new SecretSeal(undefined);
let records: Awaited<ReturnType<typeof openedRecords>>;
let apps = 0;

beforeAll(async () => {
  records = await openedRecords();
});
afterAll(() => records.close());

function read(compose: string, env: string, setup = { secrets: [] }) {
  const files = new Map([
    ['compose.yaml', compose],
    ['.env', env],
  ]);
  const project = {
    locate: (path) => ({ path, kind: files.has(path) ? 'file' : 'missing' }),
    read: (path) => success(files.get(path)),
    hide() {},
  };
  const none = { files: [], envFiles: [], profiles: [], domains: [], shell: new Map() };

  return readCompose({ ...none, project, setup, folderName: 'shop' });
}

/** Deploys a Compose file, and returns the operations on its application. */
async function deployed(compose: string, env: string, secrets = {}) {
  const store = new AppStore(records.records, async () => (await records.state()).view);
  const admin = new AppAdmin(store, seal, () => undefined);
  const name = `shop${apps++}`;
  const { file: plan, values } = read(compose, env, { secrets: Object.keys(secrets) }).plan.value;
  await expect.poll(async () => (await admin.storeSecrets(name, secrets, true)).ok).toBe(true);

  const deployment = { plan, values: valuesSchema.parse(values), packed: Buffer.from('x') };
  await expect.poll(async () => (await admin.deploy(name, deployment)).ok).toBe(true);

  const app = async () => (await store.apps())!.find((one) => one.name === name)!;
  const environment = async () => {
    const { services, secrets } = (await app()).releases.at(-1)!;
    const entries = Object.entries(services[0]!.environment);

    return Object.fromEntries(
      entries.map(([key, text]) => [key, expand(text, (one) => seal.open(secrets[one])).value]),
    );
  };

  return {
    environment,
    app,
    admin,
    set: async (secrets) => (await admin.setSecrets(name, secrets)).value,
    next: async (nextEnv: string) => read(compose, nextEnv, setupOf({ ...(await app()), live: 1 }, undefined, seal)),
  };
}

const web = (keys: string): string => `services:\n  web: { image: a, ${keys} }\n`;

test.each([
  web('environment: [WORD, "URL=a://$USER:$WORD@$WORD"]'),
  web(`environment: { WORD: $WORD, URL: "a://\${USER:-x}:\${WORD:?}@$WORD" }`),
  web('env_file: .env, environment: { URL: "a://$USER:$WORD@$WORD" }'),
  `x-all: &all { WORD: $WORD, URL: "a://$USER:$WORD@$WORD" }\n${web('environment: { <<: *all }')}`,
])('a secret changes the variable from .env in form %#', async (compose) => {
  const shop = await deployed(compose, 'WORD=a\nUSER=a');

  expect(await shop.set({ WORD: 'n$ew' })).toEqual({
    release: 2,
    changedSecrets: ['WORD'],
    overridden: [{ name: 'WORD', source: '.env', isApplied: true }],
  });
  await shop.set({ USER: 'alice' });
  expect(await shop.environment()).toMatchObject({ WORD: 'n$ew', URL: 'a://alice:n$ew@n$ew' });

  const { notes } = await shop.next('WORD=a\nUSER=a');
  expect(notes).toContain('warning: WORD comes from .env, and not from the secret of that name');
});

test.each([
  [web('environment: [WORD], command: run $WORD'), ''],
  [web('environment: { WORD: &word $WORD }, expose: [*word]'), ''],
  [web(`environment: [WORD, "IS_ON=\${WORD:+yes}"]`), ''],
  [web('environment: [WORD, URL]'), 'URL=a://$WORD'],
  [`${web('environment: [WORD]')}  db: { image: "postgres:17", environment: [POSTGRES_PASSWORD=$WORD] }`, ''],
])('a variable with another use stays everywhere, and its source is named (%#)', async (compose, more) => {
  const shop = await deployed(compose, `WORD=80\n${more}`);

  expect(await shop.set({ WORD: '81' })).toMatchObject({
    unused: ['WORD'],
    overridden: [{ name: 'WORD', source: '.env', isApplied: false }],
  });
  expect(await shop.environment()).toMatchObject({ WORD: '80' });
});

test.each([
  ['environment: [A=$WORD]', '', ['WORD']],
  ['environment: [A=$WORD]', 'WORD=', ['WORD']],
  ['environment: [A=$WORD]', 'WORD=other', []],
  ['environment: [WORD]', '', ['WORD']],
  [`environment: ["A=\${WORD:-}"]`, '', ['WORD']],
  [`environment: ["A=\${WORD:-usual}"]`, '', ['WORD']],
  ['env_file: .env', 'OTHER=1', ['WORD']],
  ['env_file: .env', 'WORD=other', []],
  ['environment: [A=$EMPTY]', '', []],
])('with %s, the next .env %j loses %j', async (keys, env, lost) => {
  const shop = await deployed(web(keys), 'WORD=a\nEMPTY=');

  expect((await shop.next(env)).lostVariables).toEqual(lost);
});

test('a variable that has become a secret is not lost', async () => {
  const shop = await deployed(web('environment: [A=$WORD]'), 'WORD=a');
  await shop.set({ WORD: 'b' });

  expect((await shop.next('')).lostVariables).toEqual([]);
});

test('each variable has its source and its users, and no value', async () => {
  const shop = await deployed(web('environment: { MODE: hush, A: $WORD, B: $KEY }'), 'WORD=hush', { KEY: 'first' });
  await shop.set({ KEY: 'hush', MODE: 'hush', SPARE: 'hush' });
  await shop.admin.storeSecrets((await shop.app()).name, { KEY: 'later' }, true);

  const { variables } = setupOf(await shop.app(), undefined, seal);

  expect(Object.fromEntries(variables.map((one) => [one.name, one]))).toMatchObject({
    KEY: { source: 'secret', isUsed: true, isPending: true, users: ['web'] },
    MODE: { source: 'file', hasSecret: true, isPending: false, users: ['web'] },
    SPARE: { source: 'secret', isUsed: false, users: [] },
    WORD: { source: 'local', localSource: '.env', isUsed: true },
  });
  expect(JSON.stringify(variables)).not.toMatch(/hush|later|SELFMAN_VALUE/);
});

test('a release has its own requester and cause, not those of the release that it copies', async () => {
  const shop = await deployed(web('environment: [KEY]'), '');
  await shop.admin.setSecrets((await shop.app()).name, { KEY: 'a' }, true, 'user ann');
  await shop.set({ KEY: 'b' });

  expect((await shop.app()).releases.map(({ by, cause }) => [by, cause])).toEqual([
    [undefined, 'deployment'],
    ['user ann', 'secrets'],
    [undefined, 'secrets'],
  ]);
});
