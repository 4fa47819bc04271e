import { isDeepStrictEqual } from 'node:util';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';
import { timeOfVersion } from '../../../store/state/index.ts';
import { appName, storeName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { inputOfRestore, undoPointOf } from '../points/restoreRecords.ts';
import type { Write } from '../store/storeModel.ts';
import { cartKeyOf, cartStateOf, writeOf, writesIn } from '../store/storeWrites.ts';
import { type WorkflowChange, watchRecord, watchWorkflows } from './recordChanges.ts';
import type { StartCommands } from './startCommands.ts';

/** A restore of the store, of its component or of its application, past its point of no return. */
interface Replacement {
  readonly record: WorkflowRecord;
  /** Its owners, each with the time of its takeover on the monotonic clock. */
  readonly owners: { readonly peer: string; readonly term: number; readonly sinceMs: number }[];
  /** The highest term that has changed a key. */
  writtenTerm: number;
  /** The states that it has given the component. */
  readonly cartStates: (string | undefined)[];
  end?: 'done' | 'abandoned';
}

const cartKey = cartKeyOf(storeName);

/** Checks each change of the data in the store of `shop`. Fences and events are no data. */
export class StoreChecks {
  readonly #world: HostingWorld;
  readonly #starts: StartCommands;
  readonly #replacements: Replacement[] = [];
  /** The restore that has left only some of the keys. */
  #incomplete: Replacement | undefined;
  /** When the store last executed a write of an instance, in milliseconds since 1970. */
  #instanceWriteMs = 0;
  /** When the last restore had replaced the keys, on the monotonic clock. */
  #restoredMs = 0;

  constructor(world: HostingWorld, starts: StartCommands) {
    this.#world = world;
    this.#starts = starts;

    watchWorkflows(world, (change) => this.#onWorkflow(change));
    watchRecord(world, () => world.app(appName), this.#checkStopped.bind(this));

    world.keys.watch((write) => {
      if (!write.changes.some(({ key }) => key === cartKey || writeOf(storeName, key) !== undefined)) return;

      if (write.caller.instance === undefined) this.#onPeerWrite(write);
      else this.#onInstanceWrite(write);
    });
  }

  #onWorkflow({ before, after, ended }: WorkflowChange): void {
    const record = (after ?? before)!;
    if (record.app !== appName || !record.step.isPastReturn || targetOf(record) === undefined) return;

    const replacement = this.#replacements.find((one) => one.record.id === record.id) ?? this.#begin(record);
    if (replacement.owners.at(-1)?.term !== record.owner!.term)
      replacement.owners.push({ ...record.owner!, sinceMs: performance.now() });

    if (ended === undefined) return;

    replacement.end = ended.state === 'done' ? 'done' : 'abandoned';
    if (replacement.end === 'done') this.#checkResult(replacement);
  }

  #begin(record: WorkflowRecord): Replacement {
    const replacement: Replacement = { record, owners: [], writtenTerm: 0, cartStates: [] };
    this.#replacements.push(replacement);
    if (record.kind === 'component-restore') return replacement;

    this.#incomplete = replacement;
    this.#checkStopped();

    if (this.#instanceWriteMs > undoMsOf(record))
      this.#world.log.violate('OPS-1: a restore discards a write that the time of its undo lacks');

    return replacement;
  }

  #checkResult({ record, cartStates }: Replacement): void {
    const { history, log } = this.#world;
    const { atMs, version } = targetOf(record)!;
    const wanted = version === undefined ? history.stateAt(atMs) : history.stateAtVersion(version);
    const wantedCart = cartStateOf(wanted.get(cartKey));

    if (record.kind === 'component-restore') {
      if (!isDeepStrictEqual(cartStates, [wantedCart]))
        log.violate('OPS-1: a restore has not given its component the saved state exactly once');
      return;
    }

    this.#incomplete = undefined;
    this.#restoredMs = this.#world.scheduler.elapsedMs;
    const found = history.stateAt(Date.now());
    const isWhole = isDeepStrictEqual(writesIn(storeName, found), writesIn(storeName, wanted));
    if (!isWhole || cartStateOf(found.get(cartKey)) !== wantedCart)
      log.violate('OPS-10: a restore has ended with other keys than its backup has');
  }

  #checkStopped(): void {
    const world = this.#world;
    if (this.#incomplete === undefined || world.app(appName)?.isStopped) return;

    if (this.#incomplete.end === 'abandoned' && this.#starts.has('start')) this.#incomplete = undefined;
    else world.log.violate('OPS-10: the application is not stopped while its store has only some of its keys');
  }

  #onInstanceWrite({ sentMs }: Write): void {
    const { log } = this.#world;
    this.#instanceWriteMs = Date.now();

    if (this.#incomplete !== undefined)
      log.violate('OPS-10: an instance has written to a store that is partly restored');
    else if (sentMs < this.#restoredMs) log.violate('OPS-14: a write from before a restore has arrived among its keys');
  }

  #onPeerWrite({ caller, sentMs, changes }: Write): void {
    const { log } = this.#world;
    const ownerIn = ({ owners }: Replacement) =>
      owners.findLast(({ peer, sinceMs }) => peer === caller.node.name && sinceMs <= sentMs);

    const replacement = this.#replacements.findLast(ownerIn);
    const lost = changes.flatMap(({ key }) => writeOf(storeName, key) ?? []);
    if (replacement === undefined || (replacement.record.kind === 'component-restore' && lost.length > 0))
      return log.violate('OPS-1: a peer has changed keys of the store without a restore');

    const { term } = ownerIn(replacement)!;
    const { end, record } = replacement;
    if (end === 'abandoned' && record.kind === 'component-restore')
      log.noteLimit('OPS-9: the one write of a component-restore has arrived after its abandonment');
    else if (term < replacement.writtenTerm || end === 'done' || (end === 'abandoned' && !this.#isLeftBy(replacement)))
      log.violate(`OPS-9: a former owner of a ${record.kind} has changed keys`);

    replacement.writtenTerm = Math.max(replacement.writtenTerm, term);
    for (const { key, value } of changes) if (key === cartKey) replacement.cartStates.push(cartStateOf(value));
  }

  /** Whether neither the application nor another restore has used the incomplete store of a restore yet. */
  #isLeftBy(abandoned: Replacement): boolean {
    return this.#incomplete === abandoned || this.#incomplete?.writtenTerm === 0;
  }
}

/** Returns undefined for a workflow that leaves out the store. */
function targetOf(record: WorkflowRecord): { readonly atMs: number; readonly version?: number } | undefined {
  if (record.kind === 'update' || record.kind === 'database-upgrade') return undefined;
  if (record.kind !== 'app-restore') return record.input as { readonly atMs: number };

  return inputOfRestore(record).plan.parts.find((part) => part.kind === 'store');
}

/** Returns the time up to which a restore has saved the keys that it replaces; infinite if it has said that it cannot. */
function undoMsOf(record: WorkflowRecord): number {
  if (record.kind !== 'app-restore') return timeOfVersion((record.state as { readonly mark: number }).mark);

  const saved = undoPointOf(record).parts.find((part) => part.kind === 'store');
  return saved === undefined ? Number.POSITIVE_INFINITY : timeOfVersion(saved.version);
}
