import { expect, test } from 'vitest';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { browserIn } from '../fixtures/testBed/browser.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { Gitea, type Repository } from '../fixtures/testBed/gitea.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { siteOf } from '../git/followedSystem.ts';
import type { ConsolePage } from './consolePage.ts';
import { logIn, lookAsReader } from './logins.ts';

const subject = 'Open the <img src=x> shop';

interface Stage {
  readonly ui: ConsolePage;
  readonly machine: Machine;
  readonly repository: Repository;
}

test('a repository is deployed in the console, with its commits and previews', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const machine = bed.first;
  const gitea = new Gitea(bed);
  await Promise.all([bed.startSystem(), gitea.install(['team'])]);
  writeFiles(machine.home, { 'policy.yaml': 'domain: apps.example.org' });
  await machine.selfman('policy set policy.yaml');

  const repository = await gitea.createRepository('team', 'shop');
  await repository.push(siteOf('first'), subject);

  const browser = await browserIn(bed, machine.clients.namespace);
  const stage = { ui: await logIn(browser, machine, 'ann', 'operate'), machine, repository };
  await followBranch(stage, gitea.tokenOf('team'));
  const secret = await addWebhook(stage);
  await cancelBuild(stage);
  await readFailedBuild(stage);
  await openPreview(stage);

  const sent = await lookAsReader(await logIn(browser, machine, 'reader', 'read'), 'shop');
  expect(sent).toContain(repository.url);
  for (const hidden of [secret, gitea.tokenOf('team')]) expect(sent).not.toContain(hidden);

  await removeAndBringBack(stage);
  expect(stage.ui.complaints).toEqual([]);
});

async function followBranch({ ui, machine, repository }: Stage, token: string): Promise<void> {
  const { page } = ui;
  const showPlan = (): Promise<void> => page.getByRole('button', { name: 'Show the plan' }).click();
  await page.getByRole('link', { name: 'New application' }).click();
  await page.getByLabel('Name of the application').fill('shop');

  await page.getByLabel('URL of the repository').fill(repository.sshUrl);
  await showPlan();
  await ui.sees(/^\S+ AAAA\S+ /, page.getByRole('group', { name: 'Deploy key' }));
  await ui.checkAtBothWidths('deploy-key');

  await page.getByLabel('URL of the repository').fill(repository.url);
  await page.getByLabel('Access token').fill(token);
  await page.getByLabel('Most previews of pull requests').fill('1');
  await showPlan();
  await ui.sees(`${subject}, by team`, ui.card('Plan'));
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();

  await ui.sees('went live', ui.card('Commits'));
  await ui.sees(`${subject}, by team`, ui.card('shop'));
  expect(await page.locator('main img').count()).toBe(0);
  expect(await eventually(() => machine.request('shop', '/'))).toBe('first');
}

/** Returns the secret of the webhook. */
async function addWebhook({ ui, machine, repository }: Stage): Promise<string> {
  await ui.page.getByRole('button', { name: 'Show the webhook' }).click();
  await ui.card('Webhook').waitFor();
  await ui.checkAtBothWidths('branch');

  const [address, secret] = await ui.card('Webhook').getByRole('definition').allTextContents();
  const url = `http://${machine.host}${/\/\.selfman\/webhook\/shop/.exec(address!)![0]}`;
  const config = { url, secret, content_type: 'json' };
  await repository.api('POST /hooks', { type: 'gitea', active: true, events: ['push', 'pull_request'], config });
  await ui.page.getByRole('button', { name: 'Hide' }).click();

  return secret!;
}

async function cancelBuild({ ui, repository }: Stage): Promise<void> {
  await repository.push(siteOf('slow', 'echo $((6 * 7)) steps; sleep 600'), 'Build slowly');
  await ui.sees('42 steps', ui.page.getByRole('group', { name: 'Output of the deployment' }));
  await ui.checkAtBothWidths('branch-building');

  await ui.act(/^End: /);
  await ui.outcome('You have ended');
  await ui.sees('cancelled', ui.card('Commits').getByRole('row', { name: 'Build slowly' }));
}

async function readFailedBuild({ ui, machine, repository }: Stage): Promise<void> {
  await repository.push(siteOf('broken', 'echo line $((6 * 7)) is invalid; exit 3'), 'Break the build');
  await ui.sees('failed', ui.card('Commits').getByRole('row', { name: 'Break the build' }));

  await ui.visit('Applications');
  await ui.page.getByRole('link', { name: 'its last commit has failed' }).click();
  await ui.sees('line 42 is invalid', ui.page.getByRole('group', { name: 'Output of the deployment' }));
  expect(await machine.request('shop', '/')).toBe('first');

  await repository.push(siteOf('second'), 'Show the opening hours');
  await ui.sees('Show the opening hours, by team', ui.card('shop'));
  await ui.visitTab('Releases');
  await ui.sees(subject, ui.card('Releases').getByRole('row', { name: /^v1/ }));
  await ui.checkAtBothWidths('commits');
}

async function openPreview({ ui, repository }: Stage): Promise<void> {
  await repository.git('switch --quiet --create red');
  await repository.push(siteOf('red'), 'Paint the door red');
  await repository.api('POST /pulls', { base: 'main', head: 'red', title: 'A red door' });

  await ui.visit('Applications');
  for (const text of ['http://shop-pr-1.apps.example.org', 'Paint the door red', 'A red door', 'Expires'])
    await ui.sees(text, ui.card('Previews'));
  await ui.card('In progress').waitFor({ state: 'detached' });
  await ui.checkAtBothWidths('previews');

  await ui.visitApp('shop-pr-1');
  await ui.visitTab('Source');
  await ui.card('Source').getByRole('link', { name: '#1 of shop' }).click();
  await ui.sees('went live', ui.card('Pull requests'));
  await ui.checkAtBothWidths('pull-requests');
}

async function removeAndBringBack({ ui, machine }: Stage): Promise<void> {
  await ui.act('Stop following the branch of shop');
  await ui.outcome('shop no longer follows a branch.');
  await ui.act('Remove shop');
  await ui.outcome('shop is removed.');
  await ui.card('Previews').waitFor({ state: 'detached' });

  await ui.act('Bring shop back');
  await ui.outcome('shop is back, as it was before its removal.');
  expect(await eventually(() => machine.request('shop', '/'))).toBe('second');
}
