import { unreachable } from '../../../../foundation/base/index.ts';
import {
  type Answer,
  entryFields,
  type StreamEntry,
  type StreamId,
  streamRecordOf,
  textOfId,
} from '../../../../store/command/index.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';

type StreamAnswer = Extract<
  Answer,
  { readonly kind: 'entryId' | 'entries' | 'streams' | 'claimed' | 'pendingEntries' | 'streamInfo' }
>;

/** Renders the answer of a stream command without knowing its request. */
export function sayStreamAnswer(reply: ReplyWriter, answer: StreamAnswer): void {
  switch (answer.kind) {
    case 'entryId':
      return sayId(reply, answer.id);
    case 'entries':
    case 'streamInfo':
      return sayEntries(reply, answer.entries);
    case 'streams':
      reply.array(answer.results.length);
      for (const { entries } of answer.results) sayEntries(reply, entries);
      return;
    case 'claimed':
      return sayClaimed(reply, answer, sayEntries);
    case 'pendingEntries':
      reply.array(answer.pending.length);
      for (const { id, consumer, deliveredMs, deliveries } of answer.pending) {
        reply.array(4);
        sayId(reply, id);
        reply.bulkKey(consumer);
        reply.integer(Math.max(0, answer.nowMs - deliveredMs));
        reply.integer(deliveries);
      }
      return;
    default:
      return unreachable(answer);
  }
}

export function sayClaimed(
  reply: ReplyWriter,
  { next, entries, deleted }: StreamAnswer & { readonly kind: 'claimed' },
  sayAll: typeof sayEntries,
): void {
  reply.array(3);
  sayId(reply, next);
  sayAll(reply, entries);
  reply.array(deleted.length);
  for (const id of deleted) sayId(reply, id);
}

export function sayId(reply: ReplyWriter, id: StreamId): void {
  reply.bulkKey(textOfId(id));
}

export function sayIds(reply: ReplyWriter, entries: readonly StreamEntry[]): void {
  reply.array(entries.length);
  for (const { id } of entries) sayId(reply, id);
}

export function sayEntries(reply: ReplyWriter, entries: readonly StreamEntry[]): void {
  reply.array(entries.length);
  for (const entry of entries) sayEntry(reply, entry);
}

export function sayEntry(reply: ReplyWriter, { id, fields }: StreamEntry): void {
  reply.array(2);
  sayId(reply, id);
  if (fields === undefined) return reply.nilArray();
  const words = streamRecordOf(entryFields, fields);
  reply.array(words.length);
  for (const word of words) reply.bulk(word);
}
