import { type DataReport, isRollingOut, type RemovedAppReport, stoppedText } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table, timeText } from '../core/format.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { fetchStores } from './appData.ts';
import { change } from './apps.ts';
import { followRollout, newerSecretsText, readApp, showLive } from './rollout.ts';
import { outagesOf, untilServing } from './servingState.ts';

export async function removeApp(
  name: string,
  { forget, ...flags }: PeerFlags & { readonly forget?: boolean },
): Promise<void> {
  const path = `/apps/${name}${forget ? '?forget' : ''}`;
  const { isRestorable, hasKeptSecrets, wasPreview, dropped } = await change(path, flags, undefined, 'DELETE');
  if (dropped !== undefined) console.log(`${name} no longer serves ${dropped.join(', ')}.`);
  if (wasPreview) return console.log(`The preview ${name} is removed. Its instances stop, and its data is deleted.`);

  console.log(`${name} is removed. Its instances stop.`);

  // The list also has the data of earlier releases. Peers before 0.4.0 have no list.
  const sets = await fetchJson<readonly DataReport[]>('/app-data', flags).catch(() => []);
  const stores = (await fetchStores(flags)).map((store) => ({ ...store, kind: 'store' }));
  for (const { service, kind } of [...sets, ...stores].filter(({ app }) => app === name))
    console.log(`The ${kind} of ${service} stays. To delete it: selfman apps delete-data ${name}.${service}`);

  if (isRestorable) return console.log(`To undo this: selfman apps restore ${name}`);

  // Only a peer of version 0.6.0 keeps nothing else.
  const rest = hasKeptSecrets ? ', except for its generated values. To delete those, remove it again' : '';
  console.log(`Its releases, secrets and domains are deleted${rest}.`);
}

/** Brings a removed application back, and waits until it serves. */
export async function bringBack(name: string, flags: PeerFlags): Promise<void> {
  const { newerSecrets } = await change(`/apps/${name}/restore`, flags);
  setInterruptNote(`${name} is back, and its start continues. selfman apps shows it.`);
  console.log(`${name} is back, with its releases, secrets and domains.`);
  if (newerSecrets !== undefined)
    console.error(`Warning: it runs with older values. ${newerSecretsText(name, newerSecrets)}`);

  const reader = new PatientReader(flags, 'Its start');
  const back = await readApp(name, reader);
  if (back.rollout?.phase === 'back') console.log(`v${back.rollout.to} was taken back: ${back.rollout.reason}.`);
  if (back.isStopped) return console.log(`It is ${stoppedText(back)}. To start it: selfman apps start ${name}`);
  if (isRollingOut(back)) return followRollout(name, back.rollout!.to, flags);
  if (back.release === 0) return console.log('It has no release. Deploy it.');

  await showServing(name, flags);
}

/** Waits until an application serves, unless it is stopped. Throws if it does not. */
export async function showServing(name: string, flags: PeerFlags): Promise<void> {
  const reader = new PatientReader(flags, 'Its start');
  const app = await untilServing(() => readApp(name, reader));
  if (app.isStopped) return;

  const outages = outagesOf(app);
  if (outages.length > 0)
    throw new Exit(1, [`v${app.release} does not serve yet. See selfman logs ${name}.`, ...outages].join('\n'));

  await showLive(app, flags);
}

export async function listRemoved(
  name: string | undefined,
  { json, ...flags }: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const all = await fetchJson<readonly RemovedAppReport[]>('/removed-apps', flags);
  const apps = all.filter((one) => one.name === (name ?? one.name));
  if (json) return printJson(apps);
  if (apps.length === 0) return console.log(`There is no removed application${name === undefined ? '' : ` ${name}`}.`);

  const rows = apps.map((app) => [
    app.name,
    app.release === 0 ? '-' : `v${app.release}`,
    timeText(app.atMs),
    app.by,
    `${app.hoursLeft} h`,
  ]);
  console.log(table(['APP', 'RELEASE', 'REMOVED', 'BY', 'KEPT WITHOUT DATA'], rows));
}
