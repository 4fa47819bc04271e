/** The previews of pull requests, and repositories that reach for the files of a peer. */
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test, vi } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { shellOf, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { Gitea, Repository } from '../fixtures/testBed/gitea.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { addWebhook, follow, siteOf, sourceOf, untilDeployed, untilStatus } from './followedSystem.ts';

vi.setConfig({ testTimeout: testMsMax, hookTimeout: testMsMax });

const bed = bedForFile({ machines: 1 });
const { first } = bed;
const gitea = new Gitea(bed);
const ofPeer = 'only-the-peer-knows-this';

const composeOf = (more = '') => `services:
  web:
    image: busybox
    ports: ['8080:80']
    environment: { WORD: '\${WORD:-none}', PAYMENTS: '\${PAYMENTS:-none}', PEER: '\${OF_PEER:-none} \${HOME:-none} \${PWD}' }
    volumes: [files:/data, './page:/page']
    stop_grace_period: 1s
${more}`;

beforeAll(async () => {
  first.variables = { OF_PEER: ofPeer };
  writeFiles(first.home, { 'peer.env': `WORD=${ofPeer}`, 'policy.yaml': 'domain: apps.example.org' });

  await Promise.all([startWithImages(bed, { busybox: 'busybox' }), gitea.install(['team', 'stranger'])]);
  await first.selfman('policy set policy.yaml');
});

async function openPull(repository: Repository, branch: string, files = {}): Promise<{ number: number; hash: string }> {
  await repository.git(`switch --quiet --create ${branch} main`);
  const hash = await repository.push({ 'page/text': branch, ...files });
  const { number } = await repository.api('POST /pulls', { base: 'main', head: branch, title: `Add ${branch}` });

  return { number, hash };
}

async function appNames(): Promise<string[]> {
  return JSON.parse(await first.selfman('apps --json')).map(({ name }) => name);
}

test('a pull request gets a preview without the secrets of production, and leaves nothing', async () => {
  const shop = await gitea.createRepository('team', 'shop', false);
  await shop.push({ 'compose.yaml': composeOf(), 'page/text': 'main', '.env.pr': 'WORD=committed' });
  writeFiles(first.home, { 'live.env': 'WORD=production\nPAYMENTS=live-key', 'preview.env': "PAYMENTS='sand$box'" });
  await first.selfman('secrets set shop --file live.env');
  await follow(first, `shop ${shop.url} --previews 1 --preview-env preview.env`, gitea.tokenOf('team'));
  await addWebhook(first, 'shop', shop);

  // A stranger needs only the right to read for both.
  await gitea.api('stranger', 'POST /repos/team/shop/forks', {});
  const fork = await new Repository(bed, gitea, 'stranger', 'shop').clone();
  await fork.push({ 'page/text': 'fork' });
  await gitea.api('stranger', 'POST /repos/team/shop/pulls', { base: 'main', head: 'stranger:main', title: 'Fork' });
  await fork.git(
    `push --quiet ${(await fork.git('remote get-url origin')).replace('/stranger/', '/team/')} HEAD:refs/for/main/main`,
  );

  const red = await openPull(shop, 'red');
  const app = `shop-pr-${red.number}`;
  const status = await untilStatus(shop, red.hash, 'success');
  expect(status).toMatchObject({ context: 'selfman/shop/preview', target_url: `http://${app}.apps.example.org` });
  expect(await shellOf(first, app, 'cat /page/text; echo " $WORD $PAYMENTS"; echo kept > /data/note')).toBe(
    'red committed sand$box',
  );
  expect(await shellOf(first, 'shop', 'cat /page/text; echo " $WORD $PAYMENTS"')).toBe('main production live-key');

  await untilStatus(shop, await shop.push({ 'page/text': 'darker' }), 'success');
  expect(await shellOf(first, app, 'cat /page/text /data/note')).toBe('darkerkept');

  // A withdrawn value is removed once, so an operator can set it.
  const paymentsAfterPush = async (): Promise<string> => {
    await untilStatus(shop, await shop.push({}), 'success');
    return shellOf(first, app, 'echo $PAYMENTS');
  };

  writeFiles(first.home, { 'preview.env': 'OTHER=1' });
  await follow(first, `shop ${shop.url} --previews 1 --preview-env preview.env`);
  expect(await paymentsAfterPush()).toBe('none');

  writeFiles(first.home, { own: 'own' });
  await first.selfman(`secrets set ${app} PAYMENTS < own`, commandMsMax);
  expect(await paymentsAfterPush()).toBe('own');

  await eventually(async () => expect(await first.run('ls a/history')).toContain(app));

  const blue = await openPull(shop, 'blue', {
    'compose.pr.yaml': 'services: { web: { x-selfman: { domains: [shop.apps.example.org] } } }',
  });
  await eventually(async () => expect((await sourceOf(first, 'shop')).pullRequests).toHaveLength(2));
  expect((await sourceOf(first, 'shop')).pullRequests).toMatchObject([{ hasPlace: false }, { hasPlace: true }]);
  await expect(first.selfman(`git deploy shop --pull ${blue.number}`)).rejects.toThrow('--previews 2');
  expect(await appNames()).toEqual(['shop', app]);

  await shop.api(`PATCH /pulls/${red.number}`, { state: 'closed' });
  await untilStatus(shop, blue.hash, 'failure');
  expect((await sourceOf(first, 'shop')).pullRequests).toMatchObject([
    { deployment: { problem: expect.stringContaining('shop.apps.example.org') } },
  ]);

  await eventually(async () => {
    const comments = await shop.api(`GET /issues/${red.number}/comments`);
    expect(comments).toMatchObject([{ body: expect.stringContaining('is removed') }]);

    const lists = await Promise.all(
      ['apps', 'apps --removed', 'apps data', 'domains', 'git status shop', 'operations'].map((words) =>
        first.selfman(words),
      ),
    );
    expect([...lists, await first.run('find a -maxdepth 4')].join('\n')).not.toContain(app);
  }, commandMsMax);

  await shop.api(`PATCH /pulls/${blue.number}`, { state: 'closed' });
  await shop.api(`PATCH /pulls/${red.number}`, { state: 'open' });
  await eventually(
    async () => expect(await shellOf(first, app, 'cat /page/text; ls /data')).toMatch(/^darker(lost\+found)?$/),
    commandMsMax,
  );

  // The settings outlive this command while the preview is removed.
  const webhook = await first.selfman('git webhook shop');
  await first.selfman('git unfollow shop');
  await first.selfman(`git follow shop ${shop.url}`);
  expect(await first.selfman('git webhook shop')).not.toBe(webhook);
  expect(await sourceOf(first, 'shop')).toMatchObject({ hasToken: false });

  await first.selfman('git unfollow shop');
  await eventually(async () => {
    expect(await appNames()).toEqual(['shop']);
    expect(await first.selfman('git status')).toContain('No application follows');
  }, commandMsMax);
});

test('the warning about a refused report ends with its pull request', async () => {
  const site = await gitea.createRepository('team', 'site');
  const hash = await site.push(siteOf('main'));
  await follow(first, `site ${site.url} --previews 1`, gitea.tokenOf('team'));
  await untilStatus(site, hash, 'success');

  await site.api('PUT /collaborators/stranger', { permission: 'read' });
  await follow(first, `site ${site.url} --previews 1`, gitea.tokenOf('stranger'));
  await addWebhook(first, 'site', site);

  const problemOf = async () => (await sourceOf(first, 'site')).problem;
  const { number } = await openPull(site, 'green');
  await eventually(async () => expect(await problemOf()).toContain('was not set'), commandMsMax);

  await site.api(`PATCH /pulls/${number}`, { state: 'closed' });
  await eventually(async () => expect(await problemOf()).toBeUndefined(), commandMsMax);
});

test('a repository gets no variable and no file of the peer', async () => {
  const greedy = await gitea.createRepository('team', 'greedy');
  const library = await gitea.createRepository('team', 'library');
  const token = gitea.tokenOf('team');
  const peerFile = join(first.home, 'peer.env');
  const link = (target: string, path: string) => symlinkSync(target, join(greedy.folder, path));

  const libraryHash = await library.push({ text: 'of the library' });
  const addSubmodule = async (url: string) => {
    writeFiles(greedy.folder, { '.gitmodules': `[submodule "library"]\npath = page/library\nurl = ${url}\n` });
    mkdirSync(join(greedy.folder, 'page/library'), { recursive: true });
    await greedy.git(`update-index --add --cacheinfo 160000,${libraryHash},page/library`);
  };

  await addSubmodule('../library.git');
  link(peerFile, '.env');
  link('../../login/credentials', 'page/login');
  link('../.git/config', 'page/config');
  link('/etc/passwd', 'page/passwd');
  await greedy.push({ 'compose.yaml': composeOf() });

  const output = await follow(first, `greedy ${greedy.url}`, token);
  expect(output).toContain('.env is left out: it is a link that leads out of the repository');
  expect(await shellOf(first, 'greedy', 'echo $WORD $PEER; ls /page; cat /page/library/text')).toBe(
    'none none none /selfman/app/project\nlibrary\nof the library',
  );

  const good = await greedy.git('rev-parse HEAD');
  const attempts: (() => unknown)[] = [
    () => writeFiles(greedy.folder, { 'compose.yaml': composeOf(`    env_file: [${peerFile}]`) }),
    () => writeFiles(greedy.folder, { 'compose.yaml': composeOf('    env_file: [../job.json]') }),
    () => writeFiles(greedy.folder, { 'compose.yaml': composeOf(`include: [${peerFile}]`) }),
    () =>
      writeFiles(greedy.folder, {
        'compose.yaml': composeOf(`    secrets: [key]\nsecrets: { key: { file: ${peerFile} } }`),
      }),
    () => writeFiles(greedy.folder, { 'selfman.yaml': 'services: { web: { command: env, isolation: none } }' }),
    () => {
      rmSync(join(greedy.folder, 'compose.yaml'));
      link(peerFile, 'selfman.yaml');
    },
    () => addSubmodule(library.folder),
    () => addSubmodule('ext::sh -c env'),
  ];

  for (const prepare of attempts) {
    await greedy.git(`reset --quiet --hard ${good}`);
    await prepare();
    const hash = await greedy.push({});

    const refusal = await first.selfman('git deploy greedy').catch(({ message }) => message);
    await untilDeployed(first, 'greedy', hash, 'failed');
    for (const hidden of [ofPeer, token]) expect(refusal).not.toContain(hidden);
  }

  await eventually(async () => expect(await first.run('ls a/apps')).not.toContain('build-'));
});

test('a commit gets its files of Git LFS, may have a nested repository, and cannot fill the disk', async () => {
  const large = await gitea.createRepository('team', 'large');
  await large.git('lfs install --local');
  await large.git("lfs track '*.txt'");

  mkdirSync(join(large.folder, 'vendor'));
  await large.git(`update-index --add --cacheinfo 160000,${'1'.repeat(40)},vendor`);
  await large.push({ 'index.html': '', 'film.txt': 'not a pointer' });
  await follow(first, `large ${large.url}`, gitea.tokenOf('team'));
  expect(await first.request('large', '/film.txt')).toBe('not a pointer');

  // Six objects stand for a million files.
  let entry = `100644 blob ${await large.git('rev-parse HEAD:index.html')}`;
  for (let depth = 0; depth < 6; depth++) {
    writeFiles(bed.clients.home, { tree: Array.from({ length: 10 }, (_, i) => `${entry}\t${i}\n`).join('') });
    entry = `040000 tree ${await large.git('mktree < tree')}`;
  }

  const hash = await large.git(`commit-tree -m many ${entry.split(' ')[2]}`);
  await large.git(`push --quiet --no-verify --force origin ${hash}:refs/heads/main`);
  await expect(first.selfman('git deploy large')).rejects.toThrow('200000 files');
});
