import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { partsOfDataName } from '../../apps/hosting/index.ts';
import { type SystemRecord, storePart, systemPart } from '../../management/backup/index.ts';
import { type AppReport, type LoginReport, partText, type RecoveryPhase } from '../../management/httpApi/index.ts';
import { readRecords, readStoreFiles, type SavedSystem } from '../../peer/backupFiles/index.ts';
import { systemRecords } from '../../store/records/index.ts';
import { untilRotated } from '../access/authority.ts';
import { sinceMsOf } from '../apps/appLogs.ts';
import { changeApp } from '../apps/apps.ts';
import { restoreDatabase } from '../apps/databaseRestore.ts';
import { checkCanDisable } from '../apps/disabledAccess.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { followLines } from '../connection/deployLines.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit, interruptedCode } from '../core/exit.ts';
import { counted } from '../core/format.ts';
import { deployPollMs } from '../core/limits.ts';
import { restoreFolder } from '../folders/folderRestore.ts';
import { bulkWrite, clearKeys, countKeys, filledWords } from '../transfer/bulkWrite.ts';
import { PreviewFilter } from '../transfer/previewFilter.ts';
import { sendRecords } from '../transfer/systemRecords.ts';
import { imageBytesPerMsMin, imagesMsMin, recordBatchBytes, recordBatchMax } from './limits.ts';
import { type RecoveryFile, readRecoveryFile } from './recoveryFile.ts';
import { RecoveryPlan } from './recoveryPlan.ts';
import { policyWithout, policyWithRepository } from './restoredPolicy.ts';

export interface RecoveryFlags extends PeerFlags {
  readonly from?: string;
  readonly at?: string;
  readonly system?: string;
  readonly takeOver?: boolean;
  readonly allowMissing?: boolean;
}

interface Recovery {
  readonly file: RecoveryFile;
  readonly atMs: number;
  readonly plan: RecoveryPlan;
  readonly saved: SavedSystem;
  readonly previews: PreviewFilter;
  readonly isTakeover: boolean;
  readonly peer: PeerFlags;
}

const again = 'The recovery is not complete. Remove the cause, and run the same command again.';
const noTokens = 'Tokens are not restored, because backups omit them: selfman token create makes new ones.';

/** Restores a whole system into a new one. Each step can be repeated, so an interrupted command can be too. */
export async function recover(
  path: string,
  { from, at, system, takeOver, allowMissing, ...peer }: RecoveryFlags,
): Promise<void> {
  const atMs = at === undefined ? Infinity : sinceMsOf(at, Date.now(), '--at');
  const file = await readRecoveryFile(path, from);
  const plan = await RecoveryPlan.choose({
    file,
    atMs,
    system,
    allowsMissing: allowMissing ?? false,
    scratch: scratchFolder(),
  });

  const request = { file, plan, previews: new PreviewFilter(), isTakeover: takeOver ?? false, peer };
  let phase = await announce('?check', request);
  const keys = phase === 'new' ? await countKeys(peer) : 0;
  if (keys > 0)
    throw new Exit(
      1,
      `Nothing was restored: this system has ${counted(keys, 'key')}. Start a new system with empty folders for it.`,
    );

  const recovery = { ...request, atMs, saved: await plan.verify() };
  if (!takeOver && plan.verified.some(({ kind }) => kind === 'database')) await checkCanDisable('a rehearsal', peer);

  // This pass also finds the previews, before their keys are read.
  for await (const records of batchesOf(recovery)) await sendRecords(records, peer, true);
  phase = await announce('', recovery);

  try {
    // The repository may have later changes by now, which the keys of the first attempt lack.
    if (phase === 'interrupted' && plan.hasChanges) await clearKeys(peer);
    if (phase !== 'serving') await restoreData(recovery);
    await announce('?restored', recovery);
    await finish(recovery);
  } catch (error) {
    throw error instanceof Exit ? new Exit(error.code, `${error.message.trim()}\n${again}`) : error;
  }

  for (const { kind, name, id } of plan.snapshotsOf(recovery.saved.unused ?? []))
    console.log(
      `No application used the ${kind} ${name}, so it stays in the repository. To get it, deploy one and run: selfman backups restore --${kind} ${name} --snapshot ${id.slice(0, 8)}`,
    );

  for (const line of [...recovery.previews.lines, noTokens]) console.log(line);

  if (plan.missing.length > 0)
    throw new Exit(1, `Everything else is restored except ${plan.missing.map(partText).join(', ')}.`);
  console.log(
    takeOver
      ? 'Everything else is restored. selfman status --wait returns when it has all its copies.'
      : 'Everything else is restored. The applications are stopped, because they could send mail or call other services: selfman apps start NAME starts one.',
  );
}

/** `/tmp` is often in memory, and too small for the store. */
function scratchFolder(): string {
  const folder = mkdtempSync(join(process.env['TMPDIR'] ?? '/var/tmp', 'selfman-recovery-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(interruptedCode));
  return folder;
}

async function announce(
  query: string,
  { file: { address, password }, plan: { id }, isTakeover, peer }: Omit<Recovery, 'atMs' | 'saved'>,
): Promise<RecoveryPhase> {
  const body = Buffer.from(JSON.stringify({ id, address, password, isRehearsal: !isTakeover }));
  const response = await fetchText(`/backups/recovery${query}`, peer, 'PUT', body, deployKeyIn(peer.data));
  return (await response.json()) as RecoveryPhase;
}

async function restoreData(recovery: Recovery): Promise<void> {
  const { plan, previews, atMs, peer } = recovery;
  if (plan.verified.some(({ kind }) => kind === 'store')) {
    const rows = previews.rows(readStoreFiles(plan.folderOf(storePart)));
    console.log(
      `Restored ${filledWords(await bulkWrite(rows, { ...peer, intoFilled: true }, { verb: 'Restored', again: '' }))}`,
    );
  }

  for await (const records of batchesOf(recovery))
    await sendRecords(
      records.filter((one) => !isSteering(one)),
      peer,
      false,
    );
  console.log(`Restored ${partText(systemPart)}.`);

  for (const part of plan.verified) {
    const { kind, name } = part;
    const { id: snapshot, toMs } = kind === 'database' ? await plan.stillStored(part) : part;
    const at = atMs < toMs ? new Date(atMs).toISOString() : undefined;
    if (kind === 'database') await restoreDatabase(name, { ...peer, snapshot, at });
    if (kind === 'folder') await restoreFolder(name, { ...peer, snapshot });
  }

  await restoreStreams(recovery);
  await awaitImages(recovery);
}

/** The peers fetch the images of the restored applications by themselves. */
async function awaitImages({ plan, peer }: Recovery): Promise<void> {
  const images = plan.verified.filter(({ kind }) => kind === 'image');
  if (images.length === 0) return;

  const bytes = images.reduce((sum, image) => sum + image.bytes, 0);
  const endMs = performance.now() + imagesMsMin + bytes / imageBytesPerMsMin;
  const isExpected = (name: string): boolean => plan.missing.every((part) => part.name !== name);

  for (; ; await pause(deployPollMs)) {
    const apps = await fetchJson<readonly AppReport[]>('/apps', peer);
    const lacking = apps
      .filter(({ release }) => release > 0)
      .flatMap(({ name, services }) =>
        services.flatMap((one) => (one.imageOn?.length === 0 ? `${name}.${one.name}` : [])),
      )
      .filter(isExpected);

    if (lacking.length === 0) return console.log('The images are restored.');
    if (performance.now() > endMs)
      throw new Exit(
        1,
        `No peer has fetched the image of ${lacking.join(', ')}. That needs root and the programs for containers. The logs of the peers name other causes.`,
      );
  }
}

async function restoreStreams({ plan, saved, isTakeover, peer }: Recovery): Promise<void> {
  for (const stream of saved.streams.filter(({ id }) => plan.missing.every(({ data }) => data !== id))) {
    const snapshot = plan.verified.find(({ data }) => data === stream.id)?.id ?? '';
    const isStopped = stream.isStopped || (!isTakeover && stream.source.kind !== 'file');
    const form = { type: 'application/json', body: Buffer.from(JSON.stringify({ ...stream, isStopped })) };

    const path = `/backups/recovery/stream?snapshot=${snapshot}`;
    const end = await followLines(path, 'PUT', peer, form, { afterBreak: 'run the same command again' });
    if (end.kind === 'error') throw new Exit(1, `The stream ${stream.name} was not restored: ${end.error}.`);
    console.log(`The stream ${stream.name} is restored.`);
  }
}

/** The policy comes last, so that the first backup of this system has everything. */
async function finish({ file, plan, saved, isTakeover, peer }: Recovery): Promise<void> {
  if (isTakeover) {
    if (saved.authority !== undefined) await adoptAuthority(saved.authority, plan, peer);

    const lacksData = (app: string): boolean =>
      plan.missing.some(
        ({ kind, name }) => kind === 'store' || (kind !== 'video' && partsOfDataName(name).app === app),
      );
    for (const app of saved.runningApps.filter((one) => !lacksData(one))) await changeApp('start', app, peer);
  }

  const adapted = (record: SystemRecord): SystemRecord => {
    if (!systemRecords.policy.matches(record.name)) return record;
    return isTakeover ? policyWithRepository(record, file.address) : policyWithout(record, ['backup', 'alerts', 'dns']);
  };
  for await (const record of readRecords(plan.folderOf(systemPart)))
    if (isSteering(record)) await sendRecords([adapted(record)], peer, false);

  await fetchText('/backups/recovery', peer, 'DELETE', undefined, deployKeyIn(peer.data));
}

/** An earlier key may have been replaced because it was stolen. */
async function adoptAuthority(authority: string, { isLatest }: RecoveryPlan, peer: PeerFlags): Promise<void> {
  const { isSecured } = await fetchJson<LoginReport>('/whoami', peer);
  if (!isSecured) return console.error('The old system had TLS and passwords, and this one has none.');
  if (!isLatest)
    return console.error('This system keeps its own key. Give clients the certificate that selfman ca prints.');

  await fetchText('/authority', peer, 'POST', Buffer.from(authority)).catch((error: Error) => {
    // The system was started with this key in --ca.
    if (!error.message.includes('has had this key')) throw error;
  });
  await untilRotated(peer);
  console.log('The system has the key of the old one, so its clients trust it.');
}

/** These records could stop the loops that a recovery needs, or begin backups. */
function isSteering({ name }: SystemRecord): boolean {
  return systemRecords.policy.matches(name) || systemRecords.holds.matches(name);
}

/** Yields the records without those of previews. */
async function* batchesOf({ plan, previews }: Recovery): AsyncGenerator<readonly SystemRecord[]> {
  let batch: SystemRecord[] = [];
  let bytes = 0;
  for await (const record of readRecords(plan.folderOf(systemPart))) {
    batch.push(record);
    bytes += record.value.length;
    if (bytes < recordBatchBytes && batch.length < recordBatchMax) continue;

    yield previews.records(batch);
    batch = [];
    bytes = 0;
  }
  yield previews.records(batch);
}
