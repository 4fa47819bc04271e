import { fullRange, type Key } from '../../../foundation/base/index.ts';
import { footprintOf, rangesOf } from '../../../store/command/index.ts';
import type { Client } from '../client.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { type Failure, noCommand, type Plan } from '../plan.ts';
import type { Topic } from '../pubsub/topics.ts';
import { ruleNameOf } from './commandCategories.ts';
import type { Rights } from './rights.ts';
import { storeRights } from './storeSpace.ts';
import type { UserDirectory } from './userDirectory.ts';

const noLogin = noCommand('NOAUTH Authentication required.');
export const noKey = noCommand('NOPERM No permissions to access a key');
const noChannel = noCommand('NOPERM No permissions to access a channel');

/** Returns the rights of a client; undefined before it has logged in, or if its user is deleted or disabled. */
export function rightsOf(client: Client, users: UserDirectory | undefined): Rights | undefined {
  const { user, isLoggedIn, space, scriptRights } = client;
  if (space !== '') return storeRights;
  if (scriptRights !== undefined) return scriptRights;
  const rights = users?.rightsOf(user);
  return rights?.user.isOn && (isLoggedIn || rights.user.isOpen) ? rights : undefined;
}

/** Returns an error if a client may not run a command. `part` is the second word of the request. */
export function refuseCommand(
  entry: CommandEntry,
  part: string,
  client: Client,
  users: UserDirectory | undefined,
): Failure | undefined {
  if (client.mustLogIn && !entry.flags.includes('no_auth')) return noLogin;

  const rights = rightsOf(client, users);
  if (rights?.mayRun(entry, part) || entry.flags.includes('no_auth')) return undefined;
  if (rights === undefined) return noLogin;
  if (rights.mayRunOnOwnClients(entry, part)) return undefined;
  return noCommand(`NOPERM User ${client.user} has no permissions to run the '${ruleNameOf(entry, part)}' command`);
}

/**
 * Returns an error if a client may not use the keys or channels of a command. It checks the keys that the store will
 * touch, so their position in the request does not matter.
 */
export function refuseKeys(plan: Plan, client: Client, users: UserDirectory | undefined): Failure | undefined {
  if (plan.kind === 'say' && plan.topics !== undefined)
    return mayUseTopics(plan.topics, client, users) ? undefined : noChannel;
  if (plan.kind === 'procedure' || (plan.kind === 'ask' && plan.ownKeys !== undefined)) {
    const rights = rightsOf(client, users);
    const keys = plan.kind === 'procedure' ? plan.keys : plan.ownKeys!;
    const mayUse = plan.needsAllKeys ? rights?.mayUse([fullRange]) : keys.every((key) => rights?.mayUseKey(key));
    return mayUse ? undefined : noKey;
  }

  if (plan.kind !== 'ask' || plan.isFiltered || plan.isRecord) return undefined;

  const rights = rightsOf(client, users);
  return rights?.mayUseAllKeys || rights?.mayUse(rangesOf(footprintOf(plan.command))) ? undefined : noKey;
}

export function mayUseTopics(topics: readonly Topic[], client: Client, users: UserDirectory | undefined): boolean {
  const rights = rightsOf(client, users);
  return topics.every((topic) => rights?.mayUseTopic(topic));
}

/** Returns a filter for the keys that a client may see in a listing. */
export function usableKeys(client: Client, users: UserDirectory | undefined): (key: Key) => boolean {
  if (users === undefined) return () => true;
  const rights = rightsOf(client, users);
  return (key) => rights?.mayUseKey(key) === true;
}
