import { type Bytes, bytesOfText } from '../../../foundation/base/index.ts';
import type { Answer } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import type { Client } from '../client.ts';
import type { CommandExcerpt } from '../inspection/commandExcerpt.ts';
import { refusalsMax } from '../limits.ts';
import type { ReadyPlan } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';

/** A parsed request and how to execute it. */
export interface ParsedCommand {
  readonly plan: ReadyPlan;
  readonly size: number;
  readonly isExclusive: boolean;
  /** When the client sent it. */
  readonly sentMs: number;
  /** The name of the command, if it is known. */
  readonly name?: string | undefined;
  /** Set if the slow log may want the command. */
  readonly excerpt?: CommandExcerpt | undefined;
}

/** The connection that a request came from, as the code that replies to it sees it. */
export interface ReplyTarget {
  readonly client: Client;
  /** The client has sent its last byte. */
  readonly hasEnded: boolean;
  readonly meanReplyBytes: number;
  onReply(replySlot: ReplySlot, reply: Reply): void;
}

/** A request and its place in the order of replies. */
export class ReplySlot {
  readonly connection: ReplyTarget;
  plan: ReadyPlan;
  readonly size: number;
  readonly isAlone: boolean;
  readonly name: string | undefined;
  readonly excerpt: CommandExcerpt | undefined;
  isReady: boolean;
  /** The command is a blocking one, and its client has waited for an element. */
  hasWaited = false;
  /** How long the command waited for admission. */
  readonly waitedMs: number;
  /** When its command went to the store, and how long the response took. */
  calledMs = 0;
  tookMs = 0;
  /** The time of all its calls, without waits for earlier commands of its connection or for an element. */
  storeMs = 0;
  answer: Answer | undefined;
  /** The error reply, if the store gave no answer. */
  failure: string | undefined;
  /** The rendered reply, if it has to wait for an earlier one. */
  reply: Bytes | undefined;

  constructor(
    connection: ReplyTarget,
    { plan, size, isExclusive: isAlone, name, excerpt }: ParsedCommand,
    waitedMs: number,
  ) {
    this.connection = connection;
    this.plan = plan;
    this.size = size;
    this.name = name;
    this.excerpt = excerpt;
    this.isAlone = isAlone;
    this.waitedMs = waitedMs;
    this.isReady = plan.kind === 'fail' || (plan.kind === 'say' && plan.prepare === undefined);
  }
}

/** Consecutive messages for a subscriber, which are encoded already. */
export class Pushes {
  readonly isReady = true;
  readonly messages: Bytes[] = [];
}

export const busyText = 'server overloaded, command not executed, try again later';
const busy = bytesOfText(`-BUSY ${busyText}\r\n`);
/** The largest number of refusals that are sent together. */
const busies = repeated(busy, refusalsMax);

/**
 * Consecutive requests that were refused because of overload. They share one slot, so that many of them cost little.
 */
export class BusyReplies {
  readonly isReady = true;
  count = 0;

  /** Writes `count` refusals. The count is smaller if the client suppressed replies. */
  say(writer: ReplyWriter, count: number): void {
    writer.raw(busies.subarray(0, count * busy.length));
  }

  /** How many more refusals fit. */
  get room(): number {
    return refusalsMax - this.count;
  }
}

function repeated(bytes: Bytes, count: number): Bytes {
  const all = new Uint8Array(bytes.length * count);
  for (let i = 0; i < count; i++) all.set(bytes, i * bytes.length);
  return all;
}
