import { lowestId, type SimpleAnswer, type StreamEdit, type StreamEntry, type StreamId } from '../../command/index.ts';
import { tooMuch } from '../collections/elementsAnswer.ts';
import { claimAttemptsPerEntry, deliveredEntriesMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import type { Group } from './group.ts';
import { limited, type Stream } from './stream.ts';
import { fitting, tryReserve } from './streamAnswers.ts';

type Claim = Extract<StreamEdit, { readonly kind: 'claim' }>;
type ClaimNext = Extract<StreamEdit, { readonly kind: 'claimNext' }>;

/** Claims the named entries. Nothing is claimed if the answer could be too large. */
export function claim(data: StateData, stream: Stream, group: Group, does: Claim): SimpleAnswer {
  const { consumer, withFields } = does;
  if (fitting(data, does.ids, (id) => (withFields ? (stream.fieldsOf(id)?.length ?? 0) : 0)).isCut)
    return tooMuch(data);

  const nowMs = Math.floor(data.timeMs);
  const wantedMs = does.deliveredMs ?? nowMs - does.idleMs;
  const deliveredMs = wantedMs >= 0 && wantedMs <= nowMs ? wantedMs : nowMs;
  if (does.lastId > group.record.lastId) group.update({ lastId: does.lastId });
  group.touch(consumer, nowMs, false);

  const entries: StreamEntry[] = [];
  for (const id of does.ids) {
    const fields = stream.fieldsOf(id);
    const old = group.pendingOf(id);
    if (fields === undefined) group.release(id);
    else if (old === undefined ? does.isForced : nowMs - old.deliveredMs >= does.idleMsMin) {
      const deliveries = does.deliveries ?? (old?.deliveries ?? 1) + (withFields ? 1 : 0);
      group.assign(id, { consumer, deliveredMs, deliveries });
      entries.push({ id, fields: withFields ? fields : undefined });
    }
  }

  if (entries.length > 0) group.touch(consumer, nowMs, true);
  return { kind: 'entries', entries };
}

/** Claims the next idle entries. It examines a limited number, and answers where to continue. */
export function claimNext(data: StateData, stream: Stream, group: Group, does: ClaimNext): SimpleAnswer {
  const found = findIdle(data, stream, group, does);
  if (found === undefined) return tooMuch(data);

  const { consumer, withFields } = does;
  const nowMs = Math.floor(data.timeMs);
  group.touch(consumer, nowMs, found.entries.length > 0);
  for (const id of found.deleted) group.release(id);

  for (const { id } of found.entries) {
    const deliveries = (group.pendingOf(id)?.deliveries ?? 0) + (withFields ? 1 : 0);
    group.assign(id, { consumer, deliveredMs: nowMs, deliveries });
  }

  return found;
}

/** Undefined if not even one entry fits into the answer. */
function findIdle(
  data: StateData,
  stream: Stream,
  group: Group,
  does: ClaimNext,
): (SimpleAnswer & { kind: 'claimed' }) | undefined {
  const countMax = Math.min(does.countMax, deliveredEntriesMax);
  const entries: StreamEntry[] = [];
  const deleted: StreamId[] = [];
  const result = (next: StreamId) => ({ kind: 'claimed', next, entries, deleted }) as const;
  let attemptsLeft = countMax * claimAttemptsPerEntry;

  for (const { id, deliveredMs } of limited(group.pending(does.first), attemptsLeft + 1)) {
    const count = entries.length + deleted.length;
    if (attemptsLeft-- === 0 || count === countMax) return result(id);

    const stored = stream.fieldsOf(id);
    if (stored !== undefined && Math.floor(data.timeMs) - deliveredMs < does.idleMsMin) continue;

    const fields = does.withFields ? stored : undefined;
    if (!tryReserve(data, fields?.length ?? 0)) return count === 0 ? undefined : result(id);

    if (stored === undefined) deleted.push(id);
    else entries.push({ id, fields });
  }

  return result(lowestId);
}
