import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { planSchema } from '../../src/apps/hosting/document/index.ts';
import {
  type App,
  type AppPlan,
  keeperFor,
  newApp,
  noPlacements,
  runOf,
  wantedOf,
  withRelease,
  withReplacements,
  withVolumeFolders,
} from '../../src/apps/hosting/index.ts';
import { orderFor } from '../../src/apps/hosting/order.ts';
import { chosenAppIn } from '../../src/cli/project/chosenApp.ts';

// After an intended change, `vitest run test/plans/plans.test.ts --update` rewrites the saved files.

const folders = [
  ...['canvas', 'irrigation', 'shop', 'wiki'].map((name) => `examples/${name}`),
  ...['drill/app', 'drill/box', 'fixtures/guest/notes', 'fixtures/testBed/notes'].map((name) => `test/${name}`),
  ...['django', 'gitea', 'mosquitto', 'wordpress'].map((name) => `test/containers/projects/${name}`),
  ...['django', 'drizzle', 'sqlite'].map((name) => `test/databases/frameworks/${name}`),
  ...['settings', 'composeSettings'].map((name) => `test/plans/${name}`),
];

/** Each has written its record with its own reader, schema and `withRelease`. Version 0.1.0 had no applications. */
const releasedCommits = ['1c2f2605', '5f65bcea', '36fe1ad8', '51815f45', 'ed91591d3'];

async function planIn(folder: string): Promise<AppPlan> {
  const { file } = await chosenAppIn(folder, {}, { shell: {}, setupOf: async () => ({ secrets: [] }) });
  const { commit: _commit, ...plan } = planSchema.parse(file);
  return plan;
}

/** Returns the record after a first deployment in which all candidates become managed stores. */
function deployed(plan: AppPlan): App {
  const candidates = plan.services.filter(({ replacement }) => replacement !== undefined);
  const services = withVolumeFolders(withReplacements(plan.services, candidates), [], []);
  if (!services.ok) throw new Error(services.error);

  return withRelease(newApp('app'), { ...plan, services: services.value, files: 'f', bytes: 1, secrets: {} }, 0);
}

/** Returns the order for a peer with one instance of each service, a command, and a run of each job. */
function orderOf(record: App): object {
  const app = { ...record, live: 1, rollout: null };
  const release = app.releases[0]!;

  const instances = release.services
    .filter((service) => wantedOf(app, service) > 0)
    .map(({ name }) => ({ id: name, service: name, peer: 'a', release: 1, restarts: 0, instead: '' }));
  const runs = ['command', ...release.jobs.map(({ name }) => `${name}@0`)].map((id) =>
    runOf(app, release, { id, command: 'run', keeper: keeperFor(release) }),
  );

  const order = orderFor('a', [{ app, placed: { ...noPlacements, instances } }], [], new Set());
  return JSON.parse(JSON.stringify({ ...order, runs }, withSortedKeys));
}

function withSortedKeys(_key: string, value: unknown): unknown {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns one line for each item of each field, so that a difference is easy to find. */
function sectionOf(title: string, fields: object): string {
  const lines = Object.entries(fields).flatMap(([name, items]) =>
    [items ?? []].flat().map((item) => `${name} ${JSON.stringify(item).replaceAll(/"(\w+)":/g, '$1:')}\n`),
  );
  return `# ${title}\n${lines.join('')}`;
}

test('examples and fixtures give the saved plans, with their fields in the same order', async () => {
  const sections = await Promise.all(folders.map(async (folder) => sectionOf(folder, await planIn(folder))));

  await expect(sections.join('\n')).toMatchFileSnapshot('plans.txt');
});

test('examples and fixtures give the saved orders', async () => {
  const plans = await Promise.all(folders.map(planIn));
  const sections = plans.map((plan, index) => sectionOf(folders[index]!, orderOf(deployed(plan))));

  await expect(sections.join('\n')).toMatchFileSnapshot('orders.txt');
});

test('the records of released versions give the saved orders', async () => {
  const sections = releasedCommits.map((commit) => {
    const record: App = JSON.parse(readFileSync(`test/plans/records/${commit}.jsonl`, 'utf8'));
    return sectionOf(commit, orderOf(record));
  });

  await expect(sections.join('\n')).toMatchFileSnapshot('releasedOrders.txt');
});
