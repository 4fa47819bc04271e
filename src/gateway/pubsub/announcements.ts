import { unreachable } from '../../base/index.ts';
import type { CommandContext } from '../commandContext.ts';
import { deferred, type Plan } from '../plan.ts';
import type { Announcement } from './messages.ts';

/** Applies a command that concerns the gateways of all peers to this one. */
export function onAnnouncement(announcement: Announcement, context: CommandContext, done: () => void): void {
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
