import { setTimeout as pause } from 'node:timers/promises';
import {
  type Address,
  type Content,
  decoded,
  fenceOf,
  labelOf,
  RangeKeys,
  RingView,
  readAll,
  restoringWork,
  ringPrefix,
  type StoredComponent,
  stampOfRestore,
  storedComponent,
} from '../../../sdk/appSdk/core/index.ts';
import { timeOfVersion } from '../../../store/state/index.ts';
import { componentTriesMax } from './limits.ts';
import type { StoreSpace } from './storeSpace.ts';

/** So the last commit of the component lies in an earlier millisecond than the restore. */
const separationMs = 2;

/** Gives a component other content while its application runs. Returns the last time at which it had the former one. */
export async function replaceComponent(space: StoreSpace, address: Address, content: Content): Promise<number> {
  const keys = RangeKeys.of(address);

  for (let tries = 0; tries < componentTriesMax; tries++) {
    const fenced = await space.ask(fenceOf(address));
    const fenceVersion = fenced.kind === 'ok' ? fenced.version : 0;
    const [current, rings] = await Promise.all([
      readRecord(space, address),
      space.rows(readAll(ringPrefix)),
      pause(separationMs),
    ]);

    const stamp = stampOfRestore(fenceVersion);
    const work = restoringWork({
      address,
      content,
      fenceVersion,
      current,
      rings: new RingView(rings),
      nowMs: Date.now(),
    });
    const answer = await space.ask({ kind: 'transaction', ...work });

    // A repeated command has a conflict with its first copy.
    const events = space.prefix + keys.eventsOf(address.name);
    const marker = answer.kind === 'executed' ? undefined : await space.askStored({ kind: 'get', key: events + stamp });
    if (marker?.kind === 'missing') continue;

    await space.delete({ from: events, to: events + stamp });
    return timeOfVersion(fenceVersion);
  }

  throw new Error(`the instance of ${labelOf(address)} keeps changing it. Stop the application, and try again`);
}

export async function readRecord(
  space: StoreSpace,
  address: Address,
): Promise<{ stored: StoredComponent | undefined; version: number }> {
  const found = await space.ask({ kind: 'get', key: RangeKeys.of(address).record(address.name) });
  return found.kind === 'value'
    ? { stored: decoded(storedComponent, found.value), version: found.version }
    : { stored: undefined, version: 0 };
}
