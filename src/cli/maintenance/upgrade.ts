import { readFileSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import {
  isUnderWay,
  packageBytesMax,
  type UpgradeReport,
  type UpgradeState,
  type UpgradeStatus,
} from '../../management/httpApi/index.ts';
import { hashOf, inspectPackage } from '../../peer/installer/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { sendOnce } from '../connection/deployLines.ts';
import { candidates, fetchFirst, fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { progressPollMs, silenceMsMax } from './limits.ts';

interface UpgradeFlags extends PeerFlags {
  readonly sha256?: string;
  readonly fetch?: boolean;
  readonly allowDowntime?: boolean;
  readonly downgrade?: boolean;
  readonly cancel?: boolean;
}

const stateTexts: Readonly<Record<UpgradeState, string>> = {
  waiting: 'installs the package',
  installed: 'has installed it',
  restarting: 'restarts with the new version, and must stay healthy',
  healthy: 'is healthy',
  confirmed: 'keeps the new version',
  reverted: 'runs the old version',
};

/** Begins, cancels or shows an upgrade, and follows it to its end. */
export async function upgrade(file: string | undefined, flags: UpgradeFlags): Promise<void> {
  const first = file === undefined ? await existing(flags) : await begin(file, flags);
  if (first === null) return console.log('This system has had no upgrade. To begin one: selfman upgrade FILE.tgz');

  console.log(
    `Upgrade to ${first.version}, begun at ${new Date(first.startedAtMs).toISOString()}, SHA-256 ${first.hash}`,
  );
  if (first.phase === 'running')
    console.log('The peers go on without this command. selfman upgrade --cancel takes them back.');

  const { phase, version, reason } = await follow(first, flags);
  if (phase === 'done') return console.log(`The upgrade to ${version} is done.`);
  if (flags.cancel) return console.log('The upgrade is cancelled, and all peers run the old version.');
  throw new Exit(1, `The upgrade has failed, and all peers run the old version. Reason: ${reason}.`);
}

async function existing(flags: UpgradeFlags): Promise<UpgradeReport | null> {
  if (flags.fetch || flags.downgrade || flags.allowDowntime || flags.sha256 !== undefined)
    throw new Exit(2, 'That option needs a package: selfman upgrade FILE.tgz');
  if (!flags.cancel) return (await fetchJson<UpgradeStatus>('/upgrade', flags)).upgrade;

  const response = await fetchText('/upgrade', flags, 'DELETE', undefined, deployKeyIn(flags.data));
  return (await response.json()) as UpgradeReport;
}

async function begin(file: string, flags: UpgradeFlags): Promise<UpgradeReport> {
  if (flags.cancel) throw new Exit(2, '--cancel takes no file.');

  const body = await readPackage(file);
  const hash = await hashOf(body);
  if (hash !== (flags.sha256?.toLowerCase() ?? hash))
    throw new Exit(2, `Nothing was changed: ${file} has another SHA-256, ${hash}.`);

  const query = [flags.fetch && 'fetch', flags.allowDowntime && 'allow-downtime', flags.downgrade && 'downgrade']
    .filter(Boolean)
    .join('&');
  const { response } = await sendOnce(`/upgrade/${hash}?${query}`, 'PUT', flags, {
    body,
    type: 'application/gzip',
  });
  if (response.status === 404)
    throw new Exit(1, 'The peer runs a version without selfman upgrade. Upgrade it by hand once.');
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  return (await response.json()) as UpgradeReport;
}

async function readPackage(file: string): Promise<Uint8Array<ArrayBuffer>> {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile())
    throw new Exit(2, `There is no file ${file}. Give the .tgz file of a version, as npm pack makes it.`);
  if (stats.size > packageBytesMax) throw new Exit(2, `${file} has more than ${packageBytesMax / 2 ** 20} MiB.`);

  const packed = new Uint8Array(readFileSync(file));
  const contents = await inspectPackage(packed);
  if (!contents.ok) throw new Exit(2, `Nothing was changed: ${file} ${contents.error}.`);
  return packed;
}

/** Prints each step once, and returns the upgrade after its end. */
async function follow(first: UpgradeReport, flags: PeerFlags): Promise<UpgradeReport> {
  const printed = new Set<string>();
  let current = first;

  while (isUnderWay(current)) {
    for (const line of linesOf(current)) {
      if (!printed.has(line)) console.log(line);
      printed.add(line);
    }

    current = await nextReport(first.id, flags);
  }

  return current;
}

function* linesOf({ phase, reason, peers }: UpgradeReport): Iterable<string> {
  if (phase === 'reverting') yield `The peers return to the old version, because ${reason}.`;

  for (const { name, state, obstacle } of peers) {
    yield `Peer ${name} ${stateTexts[state]}.`;
    if (obstacle !== undefined) yield `Peer ${name} waits: ${obstacle}.`;
  }
}

/** The peers that this machine reaches restart too. */
async function nextReport(id: string, { http, data }: PeerFlags): Promise<UpgradeReport> {
  const endMs = performance.now() + silenceMsMax;

  while (performance.now() < endMs) {
    await pause(progressPollMs);

    const response = await fetchFirst(candidates(http, data), '/upgrade');
    const status = (await response?.json().catch(() => undefined)) as UpgradeStatus | undefined;
    if (status?.upgrade?.id === id) return status.upgrade;
    if (status !== undefined) throw new Exit(1, 'Another upgrade has begun. selfman upgrade shows it.');
  }

  throw new Exit(3, 'No peer answers. The upgrade may go on: run selfman upgrade on another machine.');
}
