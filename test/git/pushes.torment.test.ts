/** A followed branch on three peers, with Gitea. */
import { beforeAll, expect, test, vi } from 'vitest';
import { reportOf, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { Gitea, type Repository } from '../fixtures/testBed/gitea.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import {
  addWebhook,
  follow,
  secretOf,
  sendWebhook,
  siteOf,
  sourceOf,
  untilDeployed,
  untilStatus,
} from './followedSystem.ts';

vi.setConfig({ testTimeout: testMsMax, hookTimeout: testMsMax });

const bed = bedForFile();
const { first } = bed;
const gitea = new Gitea(bed);
let shop: Repository;
let secret: string;

beforeAll(async () => {
  await Promise.all([bed.startSystem(), gitea.install(['team'])]);
  shop = await gitea.createRepository('team', 'shop');
});

async function expectServed(text: string, machine = first): Promise<void> {
  await eventually(async () => expect(await machine.request('shop', '/')).toBe(text));
}

async function pushAndWake(text: string, build?: string): Promise<string> {
  const hash = await shop.push(siteOf(text, build));
  expect(await sendWebhook(first, 'shop', secret)).toBe(202);

  return hash;
}

/** Waits until the build of a commit runs. */
async function untilBuilding(hash: string): Promise<void> {
  await untilDeployed(first, 'shop', hash, 'building');
  await eventually(async () => expect(await first.selfman('git log shop')).toContain('the build has begun'));
}

const slowBuild = 'echo the build has begun && sleep 15';

test('a push goes live, and gets its status', async () => {
  const token = gitea.tokenOf('team');
  await shop.push(siteOf('one'), 'Open the shop');

  await expect(follow(first, `shop ${shop.url}`)).rejects.toThrow('the repository is private');
  await expect(follow(first, `shop ${shop.url} --branch mian`, token)).rejects.toThrow(
    'no branch mian. Its default is main',
  );
  expect(await follow(first, `shop ${shop.url} --check`, token)).toContain('Nothing was deployed');
  expect(await first.selfman('git status')).toContain('No application follows');

  console.log(await follow(first, `shop ${shop.url} --domain shop.example.org`, token));
  await expectServed('one');

  const hook = await addWebhook(first, 'shop', shop);
  const two = await shop.push(siteOf('two'), 'Lower the prices');
  const status = await untilStatus(shop, two, 'success');
  await expectServed('two');

  expect(status).toMatchObject({
    context: 'selfman/shop',
    description: 'Deployed as v2',
    target_url: 'http://shop.example.org',
  });
  expect((await reportOf(first, 'shop')).releases.at(-1)).toMatchObject({
    by: 'branch main',
    commit: { hash: two, author: 'team', subject: 'Lower the prices' },
  });

  const shown = [
    await first.selfman('git status'),
    await first.selfman('git status shop'),
    await first.selfman('git log shop'),
  ];
  console.log([...shown, await first.selfman('git webhook shop')].join('\n'));
  expect([...shown, await first.selfman('git status --json'), await first.selfman('audit')].join()).not.toContain(
    token,
  );

  // SOURCE-8
  await expect(follow(first, `shop --api ${gitea.url}/other`)).rejects.toThrow('the repository is private');

  await shop.api(`DELETE /hooks/${hook}`);
  secret = await secretOf(first, 'shop');
});

test('lost, repeated and reordered webhooks, and a force push, end at the head', async () => {
  const older = await shop.push(siteOf('three'));
  const newer = await shop.push(siteOf('four'));
  for (const [i, after] of [newer, older, newer, older, older].entries())
    expect(await sendWebhook(bed.machines[i % 3]!, 'shop', secret, { ref: 'refs/heads/main', after })).toBe(202);

  await untilDeployed(first, 'shop', newer);
  await expectServed('four');
  expect(await sendWebhook(first, 'shop', 'wrong')).toBe(403);
  expect(await sendWebhook(first, 'other', secret)).toBe(403);

  // No webhook tells of it.
  await shop.git('reset --quiet --hard HEAD~2');
  const forced = await shop.push(siteOf('five'));
  const { deployments } = await untilDeployed(first, 'shop', forced);

  await expectServed('five');
  expect(deployments.filter(({ commit }) => commit.hash === newer)).toHaveLength(1);
});

test('a failed build keeps the live release, and is reported until the next push', async () => {
  const broken = await pushAndWake('broken', 'echo no such module && exit 3');
  const { description } = await untilStatus(shop, broken, 'failure');

  expect(await first.selfman(/selfman (git log .*)/.exec(description)![1]!)).toContain('no such module');
  await eventually(async () => expect(await first.selfman('status || true')).toContain('is not deployed'));
  await expectServed('five');
  await expect(first.selfman('git deploy shop')).rejects.toThrow('has failed');

  await untilDeployed(first, 'shop', await pushAndWake('six'));
  await eventually(async () => expect(await first.selfman('status || true')).not.toContain('is not deployed'));
});

test('a rollback stays until a new commit, and cancels one that builds', async () => {
  await first.selfman('rollback shop');
  await follow(first, 'shop', gitea.tokenOf('team'));
  await expectServed('five');
  expect((await sourceOf(first, 'shop')).hold).toContain('waits for a new commit');

  const slow = await pushAndWake('slow', slowBuild);
  await untilBuilding(slow);
  await first.selfman('rollback shop');
  await untilStatus(shop, slow, 'error');
  await expectServed('four');

  await first.selfman('apps stop shop');
  const held = await pushAndWake('seven');
  await eventually(async () =>
    expect(await sourceOf(first, 'shop')).toMatchObject({ head: held, hold: 'shop is stopped' }),
  );
  expect((await sourceOf(first, 'shop')).deployments.at(-1)!.commit.hash).toBe(slow);

  await first.selfman('apps start shop');
  await untilDeployed(first, 'shop', held);
});

test('a push during an outage of the host, and one whose peer is killed, go live once', async () => {
  const hash = await shop.push(siteOf('eight', slowBuild));
  gitea.kill();
  await sendWebhook(first, 'shop', secret);
  await eventually(async () => expect((await sourceOf(first, 'shop')).problem).toContain('cannot be read'));

  await gitea.start();
  await untilBuilding(hash);

  const manager = (await first.status()).reservedCell!.leader;
  const lost = bed.machine(manager);
  const survivor = bed.machines.find((one) => one !== lost)!;
  await lost.powerOff();

  await untilStatus(shop, hash, 'success');
  await expectServed('eight', survivor);
  await lost.powerOn();
  await first.selfman('status --wait', commandMsMax);

  expect((await reportOf(first, 'shop')).releases.filter(({ commit }) => commit?.hash === hash)).toHaveLength(1);
  expect((await sourceOf(first, 'shop')).problem).toBeUndefined();
});

test('a push brings no removed application back, and changes none that is no longer followed', async () => {
  await first.selfman('apps remove shop');
  const hash = await pushAndWake('nine');
  await eventually(async () =>
    expect(await sourceOf(first, 'shop')).toMatchObject({ head: hash, hold: 'shop is removed' }),
  );

  await first.selfman('apps restore shop');
  await untilDeployed(first, 'shop', hash);

  await first.selfman('git unfollow shop');
  await eventually(async () => expect(await sendWebhook(first, 'shop', secret)).toBe(403));
  await expectServed('nine');
});

test('a new token brings no application back that was removed before its first release', async () => {
  const early = await gitea.createRepository('team', 'early');
  await early.push(siteOf('one', 'false'));
  await first.selfman('secrets set early KEY < /etc/hostname');
  await expect(follow(first, `early ${early.url}`, gitea.tokenOf('team'))).rejects.toThrow('build');

  await first.selfman('apps remove early');
  await follow(first, 'early', gitea.tokenOf('team'));
  expect(await sourceOf(first, 'early')).toMatchObject({ hold: 'early is removed' });
});

test('SSH gets a deploy key, and a folder skips the commits of others', async () => {
  const all = await gitea.createRepository('team', 'all');
  const inFolder = (text: string) =>
    Object.fromEntries(Object.entries(siteOf(text)).map(([path, one]) => [`blog/${path}`, one]));
  await all.push(inFolder('post'));

  const words = `blog ${all.sshUrl} --folder ./blog/`;
  const refusal = await follow(first, words).catch(({ message }) => message);
  await all.api('POST /keys', { title: 'selfman', read_only: true, key: /^ecdsa-.*$/m.exec(refusal)![0] });
  await follow(bed.machine('b'), words);
  expect(await first.request('blog', '/')).toBe('post');

  const blogSecret = await secretOf(first, 'blog');
  const other = await all.push({ 'README.md': 'text' });
  await sendWebhook(first, 'blog', blogSecret);
  await untilDeployed(first, 'blog', other, 'unchanged');

  const own = await all.push(inFolder('news'));
  await sendWebhook(first, 'blog', blogSecret);
  expect((await untilDeployed(first, 'blog', own)).deployments.at(-1)!.release).toBe(2);

  await first.selfman('apps remove blog --forget');
  await eventually(async () => expect(await first.selfman('git status')).not.toContain('blog'), commandMsMax);
});

test('a preview loses a withdrawn value, and begins anew at another URL', async () => {
  const tool = await gitea.createRepository('team', 'tool');
  const server =
    "require('http').createServer((_, out) => out.end([process.env.A, process.env.B].join())).listen(process.env.PORT)";
  await tool.push({ 'server.js': server });
  await tool.git('switch --quiet --create red');
  const hash = await tool.push({ note: '' });
  await tool.api('POST /pulls', { base: 'main', head: 'red', title: 'Red' });

  writeFiles(first.home, { 'both.env': 'A=a\nB=b', 'one.env': 'A=a' });
  await follow(first, `tool ${tool.url} --previews 1 --preview-env both.env`, gitea.tokenOf('team'));
  await untilStatus(tool, hash, 'success');
  expect(await first.request('tool-pr-1', '/')).toBe('a,b');

  await follow(first, 'tool --preview-env one.env');
  await first.selfman('git deploy tool --pull 1', commandMsMax);
  expect(await first.request('tool-pr-1', '/')).toBe('a,');

  expect(await follow(first, `tool ${tool.url.replace(/\.git$/, '')}`, gitea.tokenOf('team'))).toContain(
    '1 preview will be removed',
  );
  await eventually(async () => expect(await first.request('tool-pr-1', '/')).toBe(','), commandMsMax);
});
