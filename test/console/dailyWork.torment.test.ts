import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { reportOf, runIn } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { browserIn } from '../fixtures/testBed/browser.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { ConsolePage } from './consolePage.ts';
import { logIn, lookAsReader } from './logins.ts';

/* After the logins, commands only check what the browser has done. */

const domain = 'notes.example.org';
const motto = `pa$$word $HOME \${USER:-x} "double" 'single' \\n # <img src=x>\n\n  zweite Zeile: Zürich\n`;
const password = 'first-hush';

/** `side` keeps serving while `web` is replaced, so the system must not take the data back by itself. */
const compose = `services:
  web:
    image: notes:1.0.0
    ports: ['8080:80']
    volumes: [data:/data]
    environment: { SCHEMA: $SCHEMA, FAULT: $FAULT }
    x-selfman: { path: / }
  side:
    image: busybox
    ports: ['8081:80']
    environment: { MOTTO: $MOTTO, PASSWORD: '\${PASSWORD:?}', MODE: test }
    x-selfman: { path: /side }
volumes:
  data:
`;

interface Stage {
  readonly ui: ConsolePage;
  readonly machine: Machine;
  readonly registry: Registry;
}

test('an operator does the daily work in the console, and a reader only looks', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const registry = await startWithImages(bed, { 'notes:1.0.0': 'notes', busybox: 'busybox' });
  const machine = bed.first;
  const browser = await browserIn(bed, machine.clients.namespace);

  const stage = { ui: await logIn(browser, machine, 'ann', 'operate'), machine, registry };
  await deployComposeFile(stage);
  await addDomain(stage);
  await setValues(stage);
  await breakApplication(stage);
  await checkReader(await logIn(browser, machine, 'reader', 'read'));
  await undoWithData(stage);
  await restorePoint(stage);
  await restoreTime(stage);
  await applyUpdate(stage);
  await editComposeFile(stage);
  await lookAtAllPages(stage.ui);
  await reuseRemovedName(stage);

  expect(stage.ui.complaints).toEqual([]);
});

async function deployComposeFile({ ui, machine }: Stage): Promise<void> {
  const { page } = ui;
  await page.getByRole('link', { name: 'New application' }).click();
  await ui.checkAtBothWidths('new-repository');

  await page.getByRole('button', { name: 'Compose file' }).click();
  await page.getByLabel('Name of the application').fill('notes');
  await page.getByLabel('Content of compose.yaml').fill(compose.replace('image: busybox', 'imaje: busybox'));
  await page.getByRole('button', { name: 'Show the plan' }).click();
  await ui.sees('imaje', ui.card('Plan'));
  expect(await page.getByRole('button', { name: 'Deploy' }).count()).toBe(0);

  await page.getByLabel('Content of compose.yaml').fill(compose);
  await addVariables(ui, { PASSWORD: password, MOTTO: 'none', SCHEMA: '1', FAULT: 'none' });
  await page.getByRole('button', { name: 'Show the plan' }).click();
  await ui.sees('notes:1.0.0', ui.card('Plan'));
  await ui.checkAtBothWidths('new-compose');
  expect((await reportOf(machine, 'notes')).releases).toEqual([]);

  await page.getByRole('button', { name: 'Deploy' }).click();
  await ui.sees('v1 went live.', ui.card('Deployment'));
  await ui.checkAtBothWidths('deployed');
  await addNote(machine, 'first');
}

async function reuseRemovedName({ ui, machine }: Stage): Promise<void> {
  const { page } = ui;
  await machine.selfman('apps remove notes');
  await page.getByRole('link', { name: 'Applications' }).first().click();
  await ui.sees('notes', ui.card('Removed applications'));

  await page.getByRole('link', { name: 'New application' }).click();
  await page.getByRole('button', { name: 'Compose file' }).click();
  await page.getByLabel('Name of the application').fill('notes');
  await page.getByLabel('Content of compose.yaml').fill(compose);
  await addVariables(ui, { MOTTO: 'other' });
  await page.getByRole('button', { name: 'Show the plan' }).click();

  await ui.sees('notes is a removed application', page.getByRole('dialog'));
  await ui.checkAtBothWidths('removed-name');
  await ui.answer({});
  await ui.sees('notes was removed. This release gets its data', ui.card('Plan'));
  await ui.checkAtBothWidths('removed-name-plan');
}

async function addDomain({ ui, machine }: Stage): Promise<void> {
  await ui.visitTab('Domains');
  await ui.act('Add a domain', { Domain: 'no domain' });
  await ui.sees('Invalid domain', ui.page.getByRole('dialog'));
  await ui.answer({ Domain: domain });
  await ui.outcome(`v2 of notes adds ${domain}.`);

  await untilLive(ui, 2);
  expect(await ui.card('notes').getByRole('link', { name: domain }).getAttribute('href')).toBe(`http://${domain}`);

  const line = `curl --silent --fail -H 'Host: ${domain}' http://${machine.host}/cgi-bin/notes`;
  expect(await eventually(() => machine.clients.run(line))).toBe('first\n');
}

async function setValues({ ui, machine }: Stage): Promise<void> {
  await ui.visitTab('Variables');
  await ui.page.getByRole('button', { name: 'Change MOTTO' }).click();
  await ui.page.getByLabel('Value').fill(motto);
  await addVariables(ui, { SPARE: 'second-hush' });
  await ui.checkAtBothWidths('variables-edited');

  await ui.page.getByRole('button', { name: 'Save 2 changes' }).click();
  await ui.outcome('v3 of notes has them. No service reads SPARE yet.');
  await untilLive(ui, 3);

  const rowOf = (name: string) => ui.card('Variables').getByRole('row', { name });
  await ui.sees('secret', rowOf('MOTTO'));
  await ui.sees('side', rowOf('MOTTO'));
  await ui.sees('unused', rowOf('SPARE'));
  await ui.sees('the file of the application', rowOf('MODE'));
  expect(await ui.page.content()).not.toMatch(/hush|Zeile/);

  const encoded = await runIn(machine, 'notes', 'side', 'printf %s "$MOTTO" | base64');
  expect(Buffer.from(encoded, 'base64').toString()).toBe(motto);
  expect((await reportOf(machine, 'notes')).releases).toHaveLength(3);
}

/** The migration of the new release empties the notes, and then fails. */
async function breakApplication({ ui }: Stage): Promise<void> {
  await addVariables(ui, { SCHEMA: '2', FAULT: 'crash' });
  await ui.page.getByRole('button', { name: 'Save 2 changes' }).click();
  await ui.outcome('v4 of notes has them.');

  await ui.page.getByRole('link', { name: 'See the cause' }).click();
  await ui.sees(/Cause: web\.\d+ on peer a does not start/, ui.card('v4 was taken back'));
  await ui.sees('the migration has failed', ui.card('v4 was taken back'));
  await ui.page.getByRole('button', { name: 'Undo with data' }).waitFor();
  await ui.checkAtBothWidths('failed');
}

async function checkReader(reader: ConsolePage): Promise<void> {
  await reader.sees(domain, reader.card('All applications'));
  await reader.visitApp('notes');
  await reader.sees('does not start', reader.card('v4 was taken back'));

  expect(await lookAsReader(reader, 'notes')).not.toMatch(/hush|Zeile/);

  const changes = [
    'secrets',
    `domains?domain=${domain}`,
    'rollback',
    'restore-data?point=p1',
    'points',
    'plan',
    'update',
  ];
  const refused = [
    ...changes.map((path) => ['POST', `apps/notes/${path}`]),
    ...['apps/notes/files', 'sources/notes'].map((path) => ['PUT', path]),
    ...['apps/notes/files', 'apps/notes/tail'].map((path) => ['GET', path]),
    ['DELETE', 'apps/notes'],
  ];
  for (const [method, path] of refused) {
    const status = await reader.page.evaluate(async (one) => (await fetch(one.path, one)).status, { method, path });
    expect([method, path, status]).toEqual([method, path, 403]);
  }

  await reader.page.close();
}

async function undoWithData({ ui, machine }: Stage): Promise<void> {
  await ui.page.getByRole('button', { name: 'Undo with data' }).click();
  await ui.sees('All later changes of notes.web are discarded.', ui.page.getByRole('dialog'));
  await ui.checkAtBothWidths('undo');
  await ui.answer();
  await ui.outcome(/notes is restored to p\d+, with v3/);

  await ui.card('v4 was taken back').waitFor({ state: 'detached' });
  expect(await notesOf(machine)).toBe('first\n');

  await ui.visitTab('Releases');
  const failed = ui.card('Releases').getByRole('row', { name: /^v4/ });
  for (const text of ['does not start', 'variables: FAULT, SCHEMA', 'by user ann']) await ui.sees(text, failed);

  await ui.visitTab('Variables');
  for (const name of ['FAULT', 'SCHEMA']) {
    await ui.act(`Discard the last change of ${name}`);
    await ui.outcome(`gets ${name} as the live one has it.`);
  }
}

async function restorePoint({ ui, machine }: Stage): Promise<void> {
  await ui.visitTab('Data');
  await ui.act('Take a restore point of notes', { Note: 'before the import' });
  await ui.outcome(/Restore point p\d+ has v3 and notes.web/);
  await addNote(machine, 'imported');

  await ui.page
    .getByRole('row', { name: 'before the import' })
    .getByRole('button', { name: /^Restore/ })
    .click();
  await ui.answer();
  await ui.outcome('notes is restored');
  expect(await notesOf(machine)).toBe('first\n');
}

async function restoreTime({ ui, machine }: Stage): Promise<void> {
  const atMs = Math.ceil(Date.now() / 1_000) * 1_000;
  await pause(atMs + 1_000 - Date.now());
  await addNote(machine, 'late');

  // The field has the local time, and leaves out zero seconds.
  const local = new Date(atMs).toLocaleString('sv').replace(' ', 'T').replace(/:00$/, '');
  await ui.act('Restore notes to a time', { Time: local });
  await ui.sees('are discarded', ui.page.getByRole('dialog'));
  await ui.answer();
  await ui.outcome('notes is restored');
  expect(await notesOf(machine)).toBe('first\n');
}

async function applyUpdate({ ui, machine, registry }: Stage): Promise<void> {
  await registry.pushWith(await testImage('notes'), 'notes:1.0.1', { VERSION: '1.0.1' });
  await ui.visitTab('Updates');
  await ui.page.getByRole('button', { name: 'Check now' }).click();
  await ui.sees('notes:1.0.1', ui.card('Updates'));
  await ui.checkAtBothWidths('update');

  await ui.act('Update notes.web');
  await ui.page.locator('#notice').getByText('notes was updated from notes:1.0.0').waitFor({ timeout: testMsMax });
  await ui.outcome('to notes:1.0.1');
  expect(await notesOf(machine)).toBe('first\n');
}

async function editComposeFile({ ui, machine }: Stage): Promise<void> {
  const editor = ui.page.getByLabel('Content of compose.yaml');
  const deploy = async (text: string): Promise<void> => {
    await editor.fill(text);
    await ui.page.getByRole('button', { name: 'Show the plan' }).click();
    await ui.page.getByRole('button', { name: 'Deploy', exact: true }).click();
  };

  await ui.visitTab('Source');
  expect(await editor.inputValue()).toBe(compose);

  const slowBuild = 'build: { dockerfile_inline: "FROM busybox\\nRUN echo $$((6 * 7)) steps; sleep 600" }';
  const endless = compose.replace('image: busybox', () => slowBuild);
  await deploy(endless);
  await ui.sees('42 steps', ui.card('Deployment'));
  await ui.checkAtBothWidths('building');
  await ui.page.getByRole('button', { name: 'Cancel the deployment' }).click();
  await ui.sees('You have cancelled the deployment.');
  await ui.card('In progress').waitFor({ state: 'detached' });

  await ui.visitTab('Source');
  expect(await editor.inputValue()).toBe(endless);

  await deploy(compose.replace('MODE: test', 'MODE: $SPARE'));
  await ui.sees('v6 went live.', ui.card('Deployment'));
  await ui.page.getByRole('button', { name: 'Close the deployment' }).click();
  await ui.sees(domain, ui.card('notes'));
  expect(await runIn(machine, 'notes', 'side', 'echo "$MODE"')).toBe('second-hush');
}

async function lookAtAllPages(ui: ConsolePage): Promise<void> {
  for (const tab of await ui.tabs.allTextContents()) {
    await ui.visitTab(tab);
    await ui.checkAtBothWidths(`tab-${tab}`);
  }

  await ui.visit('Applications');
  await ui.sees(domain, ui.card('All applications'));
  await ui.checkAtBothWidths('applications');
}

async function addVariables({ page }: ConsolePage, values: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, value] of Object.entries(values)) {
    const row = page.locator('.variable').nth(await page.locator('.variable').count());
    await page.getByRole('button', { name: 'Add a variable' }).click();
    await row.getByLabel('Name').fill(name);
    await row.getByLabel('Value').fill(value);
  }
}

async function untilLive(ui: ConsolePage, release: number): Promise<void> {
  await ui.sees(new RegExp(`^v${release}, .* by user ann`), ui.card('notes'));
}

async function addNote(machine: Machine, text: string): Promise<void> {
  await notesOf(machine);
  await machine.request('notes', '/cgi-bin/add', text);
}

function notesOf(machine: Machine): Promise<string> {
  return eventually(() => machine.request('notes', '/cgi-bin/notes'));
}
