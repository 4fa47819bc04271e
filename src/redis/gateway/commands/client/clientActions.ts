import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import type { Announcement, ClientFilter } from '../../pubsub/messages.ts';

export type ClientAction = Announcement & { readonly kind: 'clients' };

const unblockedError = 'UNBLOCKED client unblocked via CLIENT UNBLOCK';

/** Lists, closes or unblocks clients of this peer. Returns their lines for a list, and otherwise their ids. */
export function actOnClients({ filter, action, caller }: ClientAction, context: CommandContext): string[] {
  const { identity, clientRegistry, blockedClients } = context;
  const chosen = [...clientRegistry.values()].filter(matcherOf(filter, identity.address));
  if (action === 'list') return describeAll(chosen, context);

  if (action === 'kill') {
    // The caller gets its reply first.
    for (const one of chosen) if (one.publicId !== caller) context.disconnect(one);
    return chosen.map(idOf);
  }

  const error = action === 'error' ? unblockedError : undefined;
  return chosen.filter(({ id }) => blockedClients.release(id, error)).map(idOf);
}

export function idOf({ publicId }: Client): string {
  return String(publicId);
}

function matcherOf(filter: ClientFilter, localAddress: string): (client: Client) => boolean {
  const ids = filter.ids && new Set(filter.ids);
  const fits = (wanted: string | undefined, actual: string): boolean => wanted === undefined || wanted === actual;

  return (client) =>
    (ids === undefined || ids.has(client.publicId)) &&
    filter.exceptId !== client.publicId &&
    fits(filter.type, client.isSubscribed ? 'pubsub' : 'normal') &&
    fits(filter.address, client.remote) &&
    fits(filter.localAddress, localAddress) &&
    fits(filter.user, client.user) &&
    fits(filter.space, client.space);
}

function describeAll(
  clients: readonly Client[],
  { blockedClients, monitors, world, identity }: CommandContext,
): string[] {
  const blocked = new Set(blockedClients.ids);
  return clients.map((client) => {
    const waitFlags = `${monitors.has(client) ? 'O' : ''}${blocked.has(client.id) ? 'b' : ''}`;
    return client.describe(world.clock.monotonicMs(), identity.address, waitFlags);
  });
}
