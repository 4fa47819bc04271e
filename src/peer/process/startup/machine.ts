import { resolve } from 'node:path';
import { formatAddress } from '../../../foundation/base/index.ts';
import { PeerKey, readPeerKey } from '../../../foundation/security/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { type FileBudget, openPlatform, type RealPlatform } from '../../../foundation/world/real/index.ts';
import { checkpointsIn } from '../../../store/cell/index.ts';
import { readNote } from '../../folder/index.ts';
import type { CheckedOptions } from '../core/options.ts';
import { StartError, sentence } from '../core/startupStatus.ts';
import type { StoredPeerKey } from '../security/index.ts';
import { lostKeys, PeerSecurity } from '../security/index.ts';
import { exposureOf } from './exposure.ts';

/** The keys, the folder and the sockets of a peer. */
export interface Machine {
  /** Missing in a system without TLS. */
  readonly security: PeerSecurity | undefined;
  /** Missing in a system with TLS. */
  readonly peerKey: StoredPeerKey | undefined;
  readonly platform: RealPlatform;
}

/** Opens them. Throws a `StartError` if that fails, or if the folder does not fit the options. */
export async function openMachine(options: CheckedOptions, budget: FileBudget, log: Log): Promise<Machine> {
  const { data, name, listen, advertise, redis } = options;
  const found = PeerSecurity.of(options);
  if (!found.ok) throw new StartError(sentence(found.error), true);

  const security = found.value;
  const exposure = security === undefined ? exposureOf(options) : undefined;
  if (exposure !== undefined) throw new StartError(exposure, true);

  const peerKey = security === undefined ? peerKeyIn(data) : undefined;
  const opened = await openPlatform({
    data,
    name,
    log,
    budget,
    security: security?.wire,
    peerKey: peerKey?.key,
    listen: formatAddress(listen),
    advertise: advertise && formatAddress(advertise),
    ...(redis && { clients: formatAddress(redis) }),
  });
  const misfit = opened.ok ? misfitOf(options, opened.value, security) : new StartError(sentence(opened.error));
  if (opened.ok && misfit === undefined) return { security, peerKey, platform: opened.value };

  if (opened.ok) await opened.value.close();
  security?.removeNewKeys();
  throw misfit;
}

function peerKeyIn(data: string): StoredPeerKey {
  const found = readPeerKey(resolve(data));
  if (!found.ok) throw new StartError(sentence(found.error), true);

  return { key: new PeerKey(found.value?.key), record: found.value };
}

function misfitOf(
  { data, holds }: CheckedOptions,
  platform: RealPlatform,
  security: PeerSecurity | undefined,
): StartError | undefined {
  if (!holds && !isWithoutCells(platform))
    return new StartError(
      `${data} has data of a system. Use an empty folder for a peer without data, or start this peer with data.`,
    );

  const { isSecured: wasSecured, hasOtherPeers } = readNote(data) ?? {};
  if (!security?.isNew || wasSecured || !(hasOtherPeers || hasCompanions(platform))) return undefined;

  // Notes of version 0.3.0 do not say whether the system has TLS.
  const text =
    wasSecured === false
      ? `This peer belongs to a system of several peers without TLS and passwords. ${withoutTls}`
      : `This peer belongs to a system of several peers. If that has TLS: ${lostKeys(data)} If it is a system without TLS and passwords: ${withoutTls}`;
  return new StartError(text, true);
}

const withoutTls =
  'Start it with `insecure` to go on like that. ' +
  'For a system with both: save this one with selfman backup, create a new one at this address in an empty folder, and load it there with selfman restore.';

/** Whether its cells have other members. */
function hasCompanions({ world, identity }: RealPlatform): boolean {
  const own = `${identity.name}#${identity.incarnation}`;
  const rows = checkpointsIn(world.storage) ?? [];
  return rows.some((row) => row !== 'unknown' && row.config.members.some(({ id }) => id !== own));
}

function isWithoutCells({ world }: RealPlatform): boolean {
  return checkpointsIn(world.storage)?.every((row) => row !== 'unknown' && row.status === 'gone') === true;
}
