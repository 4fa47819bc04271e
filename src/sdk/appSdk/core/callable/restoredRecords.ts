/* What a restore to a time does with the keys of `selfman/app`. */
import { type Bytes, encode, type Key, text } from '../../../../foundation/base/index.ts';
import type { SimpleCommand, Work } from '../../../../store/command/index.ts';
import {
  attributeKey,
  componentKey,
  decisionKey,
  decisionPrefix,
  printable,
  putJson,
  recordPrefix,
} from '../records.ts';
import { type Address, callableKeyOf, labelOf, RangeKeys, rangeOf, ringKey, ringPrefix, sortable } from './keys.ts';
import { eventMs, receiptMs } from './limits.ts';
import { type RingView, ringAfter, ringRecord } from './placement/ringView.ts';
import {
  type Content,
  decoded,
  deleteOf,
  isEmpty,
  putOf,
  type StoredComponent,
  storedComponent,
  storedEvents,
} from './storedValues.ts';

/** It exists while a restore replaces the keys of its store, and is never restored itself. */
export const restoreFenceKey: Key = `${recordPrefix}restore`;

/** It shows that the restore of a component with this fence was executed, also when its event has expired. */
export function restoreReceiptKey(fenceVersion: number): Key {
  return `selfman:restored:${sortable(fenceVersion)}`;
}

/** The tokens of loops must never go back, and their history stays true. */
export function outlastsRestore(key: Key): boolean {
  return key.startsWith(componentKey('')) || key.startsWith(decisionPrefix);
}

/** Leases, owners and events belong to the instances of their time. Without its fence no earlier owner commits. */
export function isRestorable(key: Key): boolean {
  const part = callableKeyOf(key)?.part;
  const isOfInstances =
    key.startsWith(ringPrefix) || (key.startsWith(recordPrefix) && !key.startsWith(attributeKey('')));

  return !isOfInstances && !outlastsRestore(key) && part !== 'fence' && part !== 'event';
}

/** Returns a stamp above those of all fences up to this version, and below those of later ones. */
export function stampOfRestore(version: number): string {
  return sortable(version) + sortable(Number.MAX_SAFE_INTEGER);
}

/** Returns the value of a key in a store that is restored as a whole. No earlier cursor leads to `stamp` (CALL-7). */
export function restoredValue(key: Key, value: Bytes, stamp: string): Bytes {
  const stored = callableKeyOf(key)?.part === 'state' ? decoded(storedComponent, value) : undefined;
  return stored === undefined ? value : encode(storedComponent, { ...stored, eventStamp: stamp });
}

/** Returns the write after which the owner of a component can commit nothing, until it has taken its range again. */
export function fenceOf(address: Address): SimpleCommand {
  return putOf(RangeKeys.of(address).fence, text, 'restore');
}

export interface ComponentRestore {
  readonly address: Address;
  readonly content: Content;
  /** The version that `fenceOf` has written. The other two fields were read after that. */
  readonly fenceVersion: number;
  readonly current: { readonly stored: StoredComponent | undefined; readonly version: number };
  readonly rings: RingView;
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

/**
 * Returns the transaction that gives one component an earlier state. CALL-8: its receipts and its messages stay as they
 * are, so no call or message takes effect again.
 */
export function restoringWork(restore: ComponentRestore): Work {
  const { address, content, fenceVersion, current, rings } = restore;
  const { name } = address;
  const keys = RangeKeys.of(address);
  const stamp = stampOfRestore(fenceVersion);
  const stored: StoredComponent = {
    kind: 'component',
    name,
    stamp,
    eventStamp: stamp,
    content,
    callers: current.stored?.callers ?? [],
  };

  const commands = [
    ...(current.stored?.content.timers.slice(0, 1) ?? []).map(({ atMs }) => deleteOf(keys.due(atMs, name))),
    ...content.timers.slice(0, 1).map(({ atMs }) => putOf(keys.due(atMs, name), text, name)),
    putOf(keys.record(name), storedComponent, stored, isEmpty(content) ? receiptMs : undefined),
    // Subscribers have not seen the events before these, and so learn that they have missed something.
    putOf(
      keys.eventsOf(name) + stamp,
      storedEvents,
      { kind: 'events', name, stamp, previous: stamp, events: [] },
      eventMs,
    ),
    ...reassignment(restore),
  ];

  const checks = [
    { key: keys.fence, version: fenceVersion },
    { key: keys.record(name), version: current.version },
    rings.checkOf(address.type),
  ];
  return { checks, ranges: [], commands };
}

/** With a new token the owner aborts the handlers of the range, and reads its timers again. */
function reassignment({ address, rings, nowMs }: ComponentRestore): readonly SimpleCommand[] {
  const { type } = address;
  const range = rangeOf(address.name);
  const owner = rings.assigneeOf(type, range);
  if (owner === undefined) return [];

  const ring = ringAfter(rings.rings.get(type), new Map([[range, owner]]));
  const reason = printable(`${type}: ${labelOf(address)} is restored from a backup`);
  const decision = {
    name: type,
    number: ring.decisions,
    atMs: nowMs,
    by: 'restore',
    state: 'done',
    output: '',
    text: reason,
  };

  return [putOf(ringKey(type), ringRecord, ring), putJson(decisionKey(type, ring.decisions), decision)];
}
