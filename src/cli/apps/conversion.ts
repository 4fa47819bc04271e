import { setTimeout as pause } from 'node:timers/promises';
import { atParameter } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { holderOf } from '../connection/remoteCommand.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { deployPollMs, leadMsMax } from '../core/limits.ts';
import { type WithoutPointFlag, withoutPointQuery } from '../core/withoutPoint.ts';
import { change, reportOf } from './appData.ts';
import { goesOnText, runWorkflow } from './operationFollower.ts';
import { parseServiceName } from './serviceName.ts';

/** Converts the folder of a service, and waits for the result. `name`: `APP.SERVICE`. */
export function convert(
  name: string,
  { managed, ...flags }: PeerFlags & WithoutPointFlag & { readonly managed?: boolean },
): Promise<void> {
  return managed ? convertToDatabase(name, flags) : convertToVolume(name, flags);
}

async function convertToVolume(name: string, flags: PeerFlags): Promise<void> {
  const { app, service } = parseServiceName(name);
  const { operation = name } = await change(app, service, '/convert', flags);
  setInterruptNote(goesOnText('The conversion', operation));
  console.log(`${name} stops while its files are copied and verified.`);

  await whenConverted(name, flags);
}

async function whenConverted(name: string, flags: PeerFlags): Promise<void> {
  const { app, service } = parseServiceName(name);
  const reader = new PatientReader(flags, 'The conversion');

  for (; ; await pause(deployPollMs)) {
    const { isConverting, isVolume, conversionProblem } = await reportOf(app, service, 'folder', reader);
    if (isConverting) continue;
    if (!isVolume) throw new Exit(1, `The conversion has failed: ${conversionProblem}. ${name} goes on as before.`);

    return console.log(`${name} is a replicated volume. Its former files stay for a day in stores/replaced.`);
  }
}

async function convertToDatabase(name: string, flags: PeerFlags & WithoutPointFlag): Promise<void> {
  const { app, service } = parseServiceName(name);
  const holder = await holderOf(app, service, flags);
  const query = new URLSearchParams({
    ...(holder !== undefined && { [atParameter]: holder }),
    ...withoutPointQuery(flags),
  });
  const path = `/app-data/${encodeURIComponent(app)}/${encodeURIComponent(service)}/convert-database?${query}`;

  await runWorkflow(path, 'The conversion', `${name} was not converted`, flags);

  const reader = new PatientReader(flags, 'The start of the database');
  await waitUntilOpen(app, service, reader);
  console.log(`${name} is now a managed database. To wait for its standbys, run: selfman status --wait`);
  console.log('The old volume is kept unchanged. To see it, run: selfman apps data');
}

async function waitUntilOpen(app: string, service: string, reader: PatientReader): Promise<void> {
  for (const endMs = performance.now() + leadMsMax; ; await pause(deployPollMs)) {
    const { state, problem } = await reportOf(app, service, 'database', reader);
    if (state === 'ok' || state === 'exposed') return;

    if (performance.now() > endMs)
      throw new Exit(1, `${app}.${service} is converted, but does not serve yet: ${problem}.`);
  }
}
