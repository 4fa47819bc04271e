import { levelFor, unreachable } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { CommandContext } from '../commandContext.ts';
import { actOnClients } from '../commands/client/clientActions.ts';
import { inspectedBytesMax } from '../limits.ts';
import { deferred, type Plan } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { OnAnswer } from './broker.ts';
import type { Announcement } from './messages.ts';

/** Applies a command that concerns the gateways of all peers to this one. */
export function onAnnouncement(
  announcement: Announcement,
  context: CommandContext,
  done: OnAnswer,
  from?: Address,
): void {
  switch (announcement.kind) {
    case 'scriptsFlushed':
      context.scripts.flush(announcement.space);
      return done();
    case 'keyspaceEvents':
      context.keyspaceEvents.onSetting(announcement.flags);
      return context.keyspaceEvents.whenFollowing(done);
    case 'pause':
      context.pause.begin(announcement.forMs, announcement.isAll);
      return done();
    case 'memoryLimit':
      context.memoryLimit.bytesMax = announcement.bytesMax;
      return done();
    case 'unpause':
      context.pause.end();
      return done();
    case 'clients':
      return done(fitting(actOnClients(announcement, context)));
    case 'slowLog':
      return done(fitting(context.slowLog.newestFirst.map((entry) => JSON.stringify(entry))));
    case 'slowLogReset':
      context.slowLog.reset();
      return done();
    case 'slowLogSetting':
      context.slowLog.configure(announcement);
      return done();
    case 'monitor':
      if (from !== undefined) context.monitors.addPeer(from);
      return done();
    case 'monitored':
      context.monitors.deliver(announcement.lines, announcement.skipped);
      return done();
    default:
      unreachable(announcement);
  }
}

/** Replies OK when all peers that respond have applied it. */
export function planAnnouncement(announcement: Announcement, { broker }: CommandContext): Plan {
  const plan = deferred<void>(
    (done) => broker.announce(announcement, done),
    (reply) => reply.ok(),
  );
  return { ...plan, isExclusive: true };
}

/** Replies with the answers of all peers. During an upgrade only this peer answers. */
export function planInspection(
  announcement: Announcement,
  context: CommandContext,
  say: (reply: ReplyWriter, lines: readonly string[]) => void,
): Plan {
  const plan = deferred<readonly string[]>((done) => {
    if (context.level() >= levelFor.inspection) context.broker.gather(announcement, done);
    else onAnnouncement(announcement, context, (lines = []) => done(lines));
  }, say);
  return { ...plan, isExclusive: true };
}

/** The first lines, as many as fit a message. */
function fitting(lines: readonly string[]): readonly string[] {
  let bytes = 0;
  return lines.filter(({ length }) => {
    bytes += length;
    return bytes <= inspectedBytesMax;
  });
}
