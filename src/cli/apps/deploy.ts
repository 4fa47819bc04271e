import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { AppFile } from '../../hosting/document/index.ts';
import { backlogLevel, dataKindOf, dataLevel } from '../../hosting/index.ts';
import type { StatusReport } from '../../httpApi/index.ts';
import { Exit } from '../exit.ts';
import { counted, shellWord, size } from '../format.ts';
import type { PeerFlags } from '../httpClient.ts';
import { deployPollMs, featureLevelMsMax } from '../limits.ts';
import { appFileIn, appIn } from './appFolder.ts';
import { type Form, followLines } from './deployLines.ts';
import { archivesOf, uploadArchive } from './imageArchives.ts';
import { writeAppFile } from './initialFile.ts';
import { packed } from './packedFiles.ts';
import { PatientReader } from './patientReader.ts';
import { followRollout } from './rollout.ts';

interface DeployFlags extends PeerFlags {
  readonly name?: string;
  /** Write what was found as `selfman.yaml`, and deploy nothing. */
  readonly init?: boolean;
  /** Go on although a renamed service leaves its data behind. */
  readonly leaveData?: boolean;
}

/** Runs what is in a folder on the peers, and waits until it serves. */
export async function deploy(folder: string, flags: DeployFlags): Promise<void> {
  const found = appIn(folder, flags.name);
  if (flags.init) return writeAppFile(folder, found, flags);

  const { name } = found;
  if (found.file.services.some(({ backlog }) => backlog !== undefined))
    await checkLevel('backlog', backlogLevel, flags);
  if (found.file.services.some(dataKindOf)) await checkLevel('postgres or keep', dataLevel, flags);

  const hasFile = appFileIn(folder).isThere;
  const archives = archivesOf(found.file);
  const files = await packed(
    folder,
    found.files.filter((path) => !archives.includes(path)),
  );
  console.log(`${name}: ${found.source}, ${counted(found.files.length, 'file')}, ${size(files.length)}`);
  if (found.uncommitted > 0)
    console.log(`${counted(found.uncommitted, 'file')} ${found.uncommitted === 1 ? 'is' : 'are'} not committed`);

  for (const file of found.secretFiles)
    console.log(
      `${file} stays here. To pass on its values: selfman secrets set ${name} --file ${shellWord(join(folder, file))}${hasFile ? `, and list their names under secrets in ${found.source}` : ''}`,
    );

  for (const link of found.deadLinks) console.log(`${link} is left out: it is a link that leads nowhere`);
  // The package manager prints nothing until it is done, which takes minutes if its registry is unreachable.
  if (found.file.build !== '') console.log('installing the packages, and building');

  for (const path of archives) await uploadArchive(name, folder, path, flags);

  const form = await formOf({ ...found.file, ...(!hasFile && { hasAllSecrets: true }) }, files);
  const done = await followLines(`/apps/${name}${flags.leaveData ? '?leave-data' : ''}`, 'PUT', flags, form);
  if (done.kind !== 'release')
    throw new Exit(1, `Nothing was deployed: ${done.kind === 'error' ? done.error : done.code}.`);
  await followRollout(name, done.release, flags);
}

/** An older peer would drop the field from the plan, or ignore it as the manager. */
async function checkLevel(field: string, level: number, flags: PeerFlags): Promise<void> {
  const reader = new PatientReader(flags);

  // A new system reaches the level a moment after its start.
  for (const endMs = performance.now() + featureLevelMsMax; performance.now() < endMs; await pause(deployPollMs))
    if (((await reader.read<StatusReport>('/status')).featureLevel ?? 0) >= level) return;
  throw new Exit(1, `Nothing was deployed: ${field} needs version 0.4.0 on all peers. Upgrade them, or remove it.`);
}

async function formOf({ build, name: _name, ...plan }: AppFile, files: Buffer): Promise<Form> {
  const form = new FormData();
  form.set('plan', JSON.stringify(plan));
  form.set('build', build);
  form.set('files', new Blob([new Uint8Array(files)]), 'files.tgz');
  const response = new Response(form);
  return { body: new Uint8Array(await response.arrayBuffer()), type: response.headers.get('content-type')! };
}
