import { hostname } from 'node:os';
import { formatAddress, splitAddress } from '../../foundation/base/index.ts';
import {
  authorityHashOf,
  type Invitation,
  joinKeyIn,
  listOf,
  type PeerKeys,
  parseInvitation,
  readKeys,
  redeemInvitation,
  writeKeys,
} from '../../foundation/security/index.ts';
import { readNote } from '../../peer/folder/index.ts';
import { Exit } from '../core/exit.ts';
import { secretLine } from '../core/prompt.ts';
import { runCommitted } from '../launch/committedProgram.ts';
import { peerProgram } from '../launch/peerProgram.ts';
import type { StartFlags } from '../launch/start.ts';

type JoinFlags = Omit<StartFlags, 'data'> & { readonly data?: string };

/** Joins the system that an invitation names, and runs the peer. The same command again starts it again. */
export async function join(
  line: string | undefined,
  { name: given, ...flags }: JoinFlags,
  isGiven: (name: string) => boolean,
): Promise<void> {
  const name = given ?? hostname().replaceAll(/[^A-Za-z0-9._-]/g, '-');
  const data = flags.data ?? `selfman-${name}`;
  if (await runCommitted(data, 'join')) return;

  const invitation = parseInvitation(await secretLine(line, 'selfman invite'));
  if (!invitation.ok) throw new Exit(2, `${invitation.error}.`);
  const known = readKeys(data);
  if (!known.ok) throw new Exit(1, `${known.error}.`);
  const keys = known.value;
  const note = readNote(data);
  const isOwn = keys !== undefined && isFor(invitation.value, keys);
  const isAdmitted = isOwn && note !== undefined && note.systemId !== '';
  const contacts = invitation.value.contacts.join(',');
  // The same line again starts the peer again, however old the invitation is.
  const { completed, start } = await peerProgram();
  if (isAdmitted) return start(completed({ ...flags, data, join: contacts }, isGiven));
  if (note?.systemId && (keys !== undefined || note.isSecured === false))
    throw new Exit(2, `${data} is the folder of a peer of another system. Choose another folder with --data.`);
  const key = keys?.key ?? joinKeyIn(data);
  const found = await redeemInvitation(invitation.value, key);
  if (!found.ok) throw new Exit(1, `${found.error}.`);
  const { contacts: peers, ownHost, atSameHost = [], ...authorities } = found.value;
  writeKeys(data, { ...authorities, key });
  console.log(`Peer ${note?.name ?? name} joins the system. The system has proved its identity.`);
  const common = { ...flags, data, join: peers.join(',') };
  // A peer that has lost its keys keeps its name and its addresses.
  if (note !== undefined && note.systemId !== '') return start(completed(common, isGiven));

  // Peers are addressed by host and port, and two home networks may hand out the same private address.
  let { port } = splitAddress(flags.listen);
  while (atSameHost.some((other) => other.port === port && other.name !== name)) port++;

  const listen = isGiven('listen') ? flags.listen : formatAddress({ host: ownHost, port });
  await start(completed({ ...common, name, listen }, isGiven));
}

/** Whether the keys belong to the system that the invitation names. */
function isFor({ authorityHash }: Invitation, keys: PeerKeys): boolean {
  return listOf(keys).some((one) => authorityHashOf(one).subarray(0, authorityHash.length).equals(authorityHash));
}
