import {
  type AppUpdatesReport,
  noImagesText,
  sameImageText,
  textOfChanges,
  type UpdateReport,
  unknownResult,
} from '../../management/httpApi/index.ts';
import { reportOf } from '../apps/appList.ts';
import { runWorkflow } from '../apps/operationFollower.ts';
import { parseAppName } from '../apps/serviceName.ts';
import { followLines } from '../connection/deployLines.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson } from '../core/format.ts';
import { detailLines, overviewLines } from './updateLines.ts';

const notKnown = 'Some updates are not known.';
const notPassed = 'The rehearsal has not passed';

export async function listUpdates(
  name: string | undefined,
  { json, ...flags }: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const reports = name === undefined ? await readAll(flags) : [await readOne(await appOf(name, flags), flags)];
  if (json) return printJson(reports);

  console.log([...overviewLines(reports), ...(name === undefined ? [] : detailLines(reports[0]!))].join('\n'));
}

export async function checkUpdates(name: string | undefined, flags: PeerFlags): Promise<void> {
  const names = name === undefined ? (await readAll(flags)).map(({ app }) => app) : [await appOf(name, flags)];
  for (const app of names) await check(app, flags);

  const reports = (await readAll(flags)).filter(({ app }) => names.includes(app));
  console.log(overviewLines(reports).join('\n'));
  if (reports.some(({ problem }) => problem !== undefined)) throw new Exit(1, notKnown);
}

export function rehearseUpdates(name: string, flags: PeerFlags): Promise<void> {
  return forEachUpdate(name, flags, (app, service) => rehearse(app, service, flags));
}

export function applyUpdates(
  name: string,
  { acceptUnknown, ...flags }: PeerFlags & { readonly acceptUnknown?: boolean },
): Promise<void> {
  return forEachUpdate(name, flags, async (app, service) => {
    const read = async () => (await readOne(app, flags)).updates.find((update) => serviceOf(update) === service);

    if (!(await read())?.isRehearsed)
      await rehearse(app, service, flags).catch(async (error: Error) => {
        const isUnknown = error instanceof Exit && error.message.startsWith(`${notPassed}: ${unknownResult}`);
        if (!isUnknown || error.message.includes(sameImageText)) throw error;
        if (!acceptUnknown)
          throw new Exit(
            1,
            `${error.message}\nIf only the rehearsal is at fault: selfman updates apply ${name} --accept-unknown`,
          );

        console.log(error.message);
      });

    const query = new URLSearchParams({ service, ...(acceptUnknown && { 'accept-unknown': '' }) });
    await runWorkflow(`/apps/${app}/update?${query}`, 'The update', `${app} was not updated`, flags);
  });
}

/** Asks the registries first. A failure of one update does not keep the others back. */
async function forEachUpdate(
  name: string,
  flags: PeerFlags,
  run: (app: string, service: string) => Promise<void>,
): Promise<void> {
  const app = await appOf(name, flags);
  const { part: service } = parseAppName(name);
  await check(app, flags);

  const report = await readOne(app, flags);
  const chosen = report.updates.filter(({ changes }) =>
    changes.some((one) => one.service === (service ?? one.service)),
  );
  if (chosen.length === 0) console.log(overviewLines([report]).join('\n'));
  if (chosen.length === 0 && report.problem !== undefined) throw new Exit(1, notKnown);
  if (chosen.length === 0 && service !== undefined) console.log(`${name} has no update.`);

  const failures: string[] = [];
  for (const update of chosen) {
    console.log(`${app}.${serviceOf(update)}: ${textOfChanges(update.changes)}`);
    if (update.state === 'rejected') console.log(`The loop leaves it alone, because ${update.reason}.`);

    await run(app, serviceOf(update)).catch((error: Error) => {
      if (!(error instanceof Exit) || error.code !== 1) throw error;
      if (error.message.includes(sameImageText)) return console.log(`Nothing is to be done: ${sameImageText}.`);
      if (chosen.length === 1) throw error;

      console.error(error.message);
      failures.push(`${app}.${serviceOf(update)}`);
    });
  }

  if (failures.length > 0) throw new Exit(1, `Failed: ${failures.join(', ')}.`);
}

/** Returns the application of `APP` or `APP.SERVICE`. Exits if there is none. */
async function appOf(name: string, flags: PeerFlags): Promise<string> {
  return (await reportOf(name, flags)).name;
}

function serviceOf({ changes }: UpdateReport): string {
  return changes[0]!.service;
}

function rehearse(app: string, service: string, flags: PeerFlags): Promise<void> {
  return runWorkflow(`/apps/${app}/rehearse?${new URLSearchParams({ service })}`, 'The rehearsal', notPassed, flags);
}

async function check(app: string, flags: PeerFlags): Promise<void> {
  const end = await followLines(`/apps/${encodeURIComponent(app)}/check-updates`, 'POST', flags, undefined, {});
  if (end.kind === 'error') throw new Exit(1, `Cannot check: ${end.error}.`);
}

function readAll(flags: PeerFlags): Promise<readonly AppUpdatesReport[]> {
  return fetchJson('/updates', flags);
}

async function readOne(name: string, flags: PeerFlags): Promise<AppUpdatesReport> {
  const report = (await readAll(flags)).find(({ app }) => app === name);
  if (report === undefined) throw new Exit(1, `${noImagesText(name)}.`);

  return report;
}
