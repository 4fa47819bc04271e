import {
  dataKindOf,
  gatedSettingIn,
  hasRequestLimits,
  needsContainerLevel,
  needsNetworkLevel,
} from '../../apps/hosting/index.ts';
import { levelFor } from '../../foundation/base/index.ts';
import { previewSecondsMax } from '../../management/httpApi/index.ts';
import { exitFor, followOperation, runWorkflow } from '../apps/operationFollower.ts';
import { followRollout, readApp } from '../apps/rollout.ts';
import { openAdvice } from '../connection/changeRequest.ts';
import { type Begun, type Form, followLines } from '../connection/deployLines.ts';
import { checkLevel } from '../connection/levelCheck.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { durationMsOf } from '../core/duration.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { type WithoutPointFlag, withoutPointQuery } from '../core/withoutPoint.ts';
import { appIn, type DeployedApp } from '../project/appFolder.ts';
import { readSetup } from '../project/appSetup.ts';
import { chosenAppIn, withNames } from '../project/chosenApp.ts';
import { type CheckFlags, checkDeployment } from '../project/deployCheck.ts';
import { archivesOf, uploadArchive } from '../project/imageArchives.ts';
import { writeAppFile } from '../project/initialFile.ts';
import { packedRelease, releaseLine } from '../project/packedFiles.ts';

interface DeployFlags extends CheckFlags, WithoutPointFlag {
  /** Say what would run, and deploy nothing. */
  readonly check?: boolean;
  /** Write what was found as `selfman.yaml`, and deploy nothing. */
  readonly init?: boolean;
  /** Go on although a renamed service leaves its data behind. */
  readonly leaveData?: boolean;
  /** Go on with the last pulled images if their registry does not answer. */
  readonly storedImages?: boolean;
  /** The life of a preview, such as `3d`. */
  readonly expires?: string;
  /** The application whose last backups a new one gets. */
  readonly dataFrom?: string;
  /** Ends the hold of the jobs of such a copy. */
  readonly withJobs?: boolean;
  /** Try the release on a copy, and deploy nothing. */
  readonly rehearse?: boolean;
  /** Databases may get later major versions. */
  readonly upgradePostgres?: boolean;
  readonly acceptUnknown?: boolean;
  /** Ignore what updates have decided. */
  readonly exactImages?: boolean;
}

/** Runs what is in a folder on the peers, and waits until it serves. */
export async function deploy(folder: string, flags: DeployFlags): Promise<void> {
  const query = queryOf(flags);
  if (flags.init) return writeAppFile(folder, appIn(folder, flags.name), flags);
  if (flags.check) return checkDeployment(folder, flags);
  if (flags.json) throw new Exit(2, '--json needs --check. Nothing was deployed.');
  if (flags.acceptUnknown && (!flags.upgradePostgres || flags.rehearse))
    throw new Exit(2, '--accept-unknown needs --upgrade-postgres, without --rehearse. Nothing was deployed.');

  const host = { shell: process.env, setupOf: (name: string) => readSetup(name, flags) };
  const app = await chosenAppIn(folder, flags, host);
  const { name, file } = app;
  if (file.services.some(({ backlog }) => backlog !== undefined))
    await checkLevel('backlog', levelFor.backlog, 'version 0.4.0', flags);
  if (file.services.some(dataKindOf)) await checkLevel('postgres or keep', levelFor.dataTier, 'version 0.4.0', flags);
  if (file.priority !== undefined || file.sleepAfterMs !== undefined)
    await checkLevel('priority or sleep', levelFor.resourceLoops, 'the current version', flags);
  if (needsContainerLevel(file))
    await checkLevel(
      'an image, tcp, references or a list under keep',
      levelFor.containers,
      'the current version',
      flags,
    );
  if (needsNetworkLevel(file))
    await checkLevel('UDP or an internal network', levelFor.containerNetworks, 'the current version', flags);
  if (file.services.some(hasRequestLimits))
    await checkLevel('rate_limits or max_body_size', levelFor.overload, 'the current version', flags);
  if (file.services.some(({ basicAuth }) => basicAuth))
    await checkLevel('basic_auth', levelFor.basicAuth, 'the current version', flags);
  if (file.services.some(({ keepLimitBytes }) => keepLimitBytes))
    await checkLevel('keep_limit', levelFor.volumeLimits, 'the current version', flags);

  const setting = gatedSettingIn(file);
  if (setting !== undefined) await checkLevel(setting, levelFor.serviceSettings, 'the current version', flags);

  if (flags.expires !== undefined) await checkLevel('--expires', levelFor.previews, 'the current version', flags);
  if (flags.dataFrom !== undefined) await checkLevel('--data-from', levelFor.workflows, 'the current version', flags);
  if (flags.rehearse || flags.upgradePostgres)
    await checkLevel(
      flags.rehearse ? '--rehearse' : '--upgrade-postgres',
      levelFor.updates,
      'the current version',
      flags,
    );

  const files = await packedRelease(app);
  for (const line of [releaseLine(app, files), ...app.notes]) console.log(line);
  // The package manager prints nothing until it is done, which takes minutes if its registry is unreachable.
  if (file.build !== '') console.log('installing the packages, and building');

  const named = await withNames(app, flags, host);
  for (const path of archivesOf(file)) await uploadArchive(name, app.folder, path, flags);

  const form = await formOf(named, files);
  if (flags.rehearse) return rehearse(name, query, form, flags);

  return flags.upgradePostgres ? upgrade(name, query, form, flags) : send(name, query, form, flags);
}

/** Either way the newest release is that of this deployment. */
async function upgrade(name: string, query: URLSearchParams, form: Form, flags: DeployFlags): Promise<void> {
  await runWorkflow(`/apps/${name}?${query}`, 'The upgrade', 'Nothing was deployed', flags, { form, method: 'PUT' });

  const { rollout } = await readApp(name, new PatientReader(flags, 'The deployment'));
  await followRollout(name, rollout!.to, flags);
}

async function rehearse(name: string, query: URLSearchParams, form: Form, flags: DeployFlags): Promise<void> {
  await runWorkflow(`/apps/${name}?${query}`, 'The rehearsal', 'The rehearsal has not passed', flags, {
    form,
    method: 'PUT',
  });

  console.log('Nothing was deployed. To deploy this release, run the command without --rehearse.');
}

async function send(name: string, query: URLSearchParams, form: Form, flags: DeployFlags): Promise<void> {
  let copy: string | undefined;
  const begun = ({ id }: Begun): void => {
    copy = id;
  };

  const path = `/apps/${name}${query.size > 0 ? `?${query}` : ''}`;
  setInterruptNote(`${openAdvice}.`);
  const done = await followLines(path, 'PUT', flags, form, { begun });
  if (done.kind !== 'release')
    throw exitFor(done.kind === 'error' ? done.error : String(done.code), 'Nothing was deployed');

  const copied = copy === undefined ? undefined : await followOperation(copy, 'The copy of the data', flags);
  if (copied !== undefined && copied.state !== 'done') throw new Exit(1, `The data was not copied: ${copied.problem}.`);

  await followRollout(name, done.release, flags);
}

function previewSecondsIn(text: string): number {
  const seconds = durationMsOf(text, '--expires') / 1_000;
  if (seconds > previewSecondsMax)
    throw new Exit(2, `A preview lasts at most ${previewSecondsMax / 86_400} days. Nothing was deployed.`);

  return seconds;
}

function queryOf(flags: DeployFlags): URLSearchParams {
  const { leaveData, expires, dataFrom, withJobs, env } = flags;

  return new URLSearchParams({
    ...(leaveData && { 'leave-data': '' }),
    ...(expires !== undefined && { expires: String(previewSecondsIn(expires)) }),
    ...(dataFrom !== undefined && { 'data-from': dataFrom }),
    ...((env ?? dataFrom) !== undefined && { 'copy-data': '' }),
    ...(withJobs && { 'with-jobs': '' }),
    ...(flags.exactImages && { 'exact-images': '' }),
    ...(flags.storedImages && { 'stored-images': '' }),
    ...withoutPointQuery(flags),
    ...(flags.upgradePostgres && { 'upgrade-postgres': '' }),
    ...(flags.acceptUnknown && { 'accept-unknown': '' }),
    ...(flags.rehearse && { rehearse: '' }),
  });
}

async function formOf({ file, values, secrets }: DeployedApp, files: Buffer): Promise<Form> {
  const { build, name: _name, ...plan } = file;
  const form = new FormData();
  form.set('plan', JSON.stringify(plan));
  form.set('build', build);
  form.set('values', JSON.stringify(values));
  if (secrets !== undefined) form.set('secrets', JSON.stringify(secrets));
  form.set('files', new Blob([new Uint8Array(files)]), 'files.tgz');
  const response = new Response(form);
  return { body: new Uint8Array(await response.arrayBuffer()), type: response.headers.get('content-type')! };
}
