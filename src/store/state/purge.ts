import type { Key } from '../../foundation/base/index.ts';
import { Collection } from './collections/collection.ts';
import { fieldCauses } from './commands/causes.ts';
import { FieldExpiries } from './hashes/fieldExpiries.ts';
import { purgedFieldsMax } from './limits.ts';
import type { StateData } from './stateData.ts';

/** Removes a limited number of the keys and fields that have expired by log time. It takes at most one version. */
export function purge(data: StateData): void {
  const hashes: Key[] = [];
  data.command = undefined;

  for (const key of data.dueKeys()) {
    const item = data.find(key);
    // If the key is locked, the transaction finds out when it is decided. A locked collection is kept until then,
    // because the vote covers only its changes, and they need its elements.
    if (item === undefined || (!item.isPlain && !data.intents.admits(key))) continue;

    if (item.kind !== 'hash' || item.expiresAtMs <= data.timeMs) data.removeExpired(key, item);
    else if (data.isUnlocked(key)) hashes.push(key);
  }

  if (hashes.length > 0) purgeFields(data, hashes);
}

/** The hashes get a new version, because a script may have computed its writes from their rows (SCRIPT-1, SCRIPT-3). */
function purgeFields(data: StateData, keys: readonly Key[]): void {
  let fieldsLeft = purgedFieldsMax;
  data.beginOperation();
  data.cause = fieldCauses.expired;

  for (const key of keys) {
    const hash = Collection.of(data, key, 'hash')!;
    if (hash.count === 0) data.remove(key, data.find(key));

    const expiries = new FieldExpiries(data, hash);
    fieldsLeft -= expiries.removeExpired(fieldsLeft);
    expiries.close();
    hash.close();
  }

  data.cause = undefined;
}
