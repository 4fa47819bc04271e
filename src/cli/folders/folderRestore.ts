import { setTimeout as pause } from 'node:timers/promises';
import { chooseFolderBackup } from '../../apps/hosting/index.ts';
import { abandonedMidway, type DataReport, replacedRestoreText, restoreIn } from '../../management/httpApi/index.ts';
import { sinceMsOf } from '../apps/appLogs.ts';
import { printDisabled, sparesOthers } from '../apps/disabledAccess.ts';
import { goesOnText, restorePatience } from '../apps/operationFollower.ts';
import { parseServiceName } from '../apps/serviceName.ts';
import { openCode, sendChange } from '../connection/changeRequest.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { openRepository } from '../connection/openRepository.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { deployPollMs } from '../core/limits.ts';
import { type WithoutPointFlag, withoutPointQuery } from '../core/withoutPoint.ts';
import { folderIn } from './folderNames.ts';
import { writeNewDirectory } from './newDirectory.ts';

export interface FolderRestoreFlags extends PeerFlags, WithoutPointFlag {
  /** Missing: the newest backup. */
  readonly at?: string | undefined;
  readonly snapshot?: string | undefined;
  readonly takeOver?: boolean | undefined;
  /** The folder, or the directory on this machine, that gets the files instead. */
  readonly as?: string | undefined;
  readonly to?: string | undefined;
}

/** The id of a restore, and the time of its backup. */
interface Begun {
  readonly restore: string;
  readonly atMs: number;
}

/** Restores a kept folder, and waits until the verified files are in place. `name`: `APP.SERVICE`. */
export async function restoreFolder(name: string, flags: FolderRestoreFlags): Promise<void> {
  const { at, snapshot, as, to } = flags;
  parseServiceName(name);
  if (as !== undefined && to !== undefined) throw new Exit(2, 'Use either --as or --to.');
  if (as === name) throw new Exit(2, `--as needs another folder. To replace ${name}, leave it out.`);
  if (snapshot === '') throw new Exit(2, 'The option --snapshot is empty.');
  if ((at ?? snapshot ?? as ?? to) === undefined)
    throw new Exit(2, 'Name the time with --at, such as --at 2026-12-22T13:00Z or --at 10m.');

  const atMs = at === undefined ? undefined : sinceMsOf(at, Date.now(), '--at');
  return to === undefined ? replaceFolder(as ?? name, name, atMs, flags) : writeDirectory(to, name, atMs, flags);
}

async function replaceFolder(
  name: string,
  from: string,
  atMs: number | undefined,
  flags: FolderRestoreFlags,
): Promise<void> {
  const { app, service } = parseServiceName(name);
  const query = new URLSearchParams({ from, ...withoutPointQuery(flags) });
  if (atMs !== undefined) query.set('at', new Date(atMs).toISOString());
  if (flags.snapshot !== undefined) query.set('snapshot', flags.snapshot);
  if (sparesOthers(flags)) query.set('spare-others', '');

  const path = `/app-data/${app}/${service}/restore-folder?${query}`;
  const { restore: id, atMs: savedMs } = await sendChange<Begun>(path, flags, { mayWait: restorePatience(app, flags) });
  setInterruptNote(goesOnText('The restore', id));
  console.log(
    `Restoring ${from === name ? name : `${from} as ${name}`} from the backup of ${new Date(savedMs).toISOString()}.`,
  );

  const { state, primary, restore } = await whenRestored(name, id, new PatientReader(flags, 'The restore'));
  console.log(`${name} is restored. Replaced files, if any, are kept for a day in stores/replaced on peer ${primary}.`);
  printDisabled(name, restore?.disabled, flags);
  if (restore?.problem) console.error(`Warning: ${restore.problem}.`);
  if (state === 'unused') console.log(`To use it, deploy ${app} with a service ${service} that has keep.`);
}

async function whenRestored(name: string, id: string, reader: PatientReader): Promise<DataReport> {
  for (let said: string | undefined; ; await pause(deployPollMs)) {
    const report = folderIn(await reader.read<readonly DataReport[]>('/app-data'), name);
    if (report === undefined) throw new Exit(1, `${name} was deleted meanwhile.`);

    const restore = restoreIn(report, id);
    if (restore === undefined) throw new Exit(openCode, replacedRestoreText);
    if (restore.state === 'done') return { ...report, restore };
    if (restore.state === 'failed' && restore.problem.endsWith(abandonedMidway))
      throw new Exit(1, `The files may have been replaced: ${restore.problem}.`);
    if (restore.state === 'failed') throw new Exit(1, `Nothing was restored: ${restore.problem}.`);

    if (restore.problem !== '' && restore.problem !== said)
      console.log(`The restore is interrupted: ${restore.problem}.`);
    said = restore.problem;
  }
}

async function writeDirectory(
  directory: string,
  name: string,
  atMs: number | undefined,
  flags: FolderRestoreFlags,
): Promise<void> {
  const repository = await openRepository(flags);
  const owners = folderIn(await fetchJson<readonly DataReport[]>('/app-data', flags), name)?.backupOwners ?? [];

  await writeNewDirectory(directory, async (scratch) => {
    const chosen = chooseFolderBackup({ name, owners, atMs, snapshot: flags.snapshot }, await repository.list());
    if (!chosen.ok) throw new Error(chosen.error);

    console.log(`Restoring ${name} from the backup of ${new Date(chosen.value.toMs).toISOString()}.`);
    await repository.restoreFolder(chosen.value, scratch);
  });

  console.log(`${directory} has the files of ${name}.`);
}
