import { expect, test } from 'vitest';
import { newAuthority, newKey, parseInvitation } from '../../../foundation/security/index.ts';
import type { Bridge } from '../../../sdk/client/index.ts';
import { SimulatedSystem } from '../../../simulator/simulatedSystem.ts';
import type { Reply } from '../../../store/router/index.ts';
import { RecordStore } from '../core/recordStore.ts';
import { InvitationService } from './invitationService.ts';

const keys = { authority: newAuthority(0), key: newKey() };
const unknown: Reply = { kind: 'refused', tag: 0, reason: 'lost' };

/** The records as the peers of a simulated system reach them. */
function services(system: SimulatedSystem): readonly InvitationService[] {
  return system.hosts.map(({ name }) => {
    const bridge: Bridge = {
      isOver: false,
      call: (command, timeoutMs) =>
        new Promise((done) => {
          const told = (reply: Reply | 'lost') => done(reply === 'lost' ? unknown : reply);
          if (!system.askRecords(name, command, timeoutMs, told)) done(unknown);
        }),
      sleep: (ms) => new Promise((done) => system.after(ms, () => done())),
      fraction: () => system.universe.random.fraction(),
    };
    return new InvitationService(new RecordStore(bridge), { keys }, async () => ['10.0.0.1:7401']);
  });
}

/** Lets virtual time pass until a promise has settled. */
async function settled<T>(system: SimulatedSystem, promise: Promise<T>): Promise<T> {
  let isOver = false;
  const watched = promise.finally(() => {
    isOver = true;
  });
  while (!isOver) {
    system.universe.runFor(10);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return watched;
}

test.each(Array.from({ length: 12 }, (_, i) => i + 1))(
  'of two machines with one invitation, at two peers at once, exactly one joins, whatever links are cut (seed %i)',
  async (seed) => {
    const system = new SimulatedSystem({ seed, peers: 3, reads: 'lease', memberDeadMs: 60_000 });
    system.universe.runFor(60_000);
    const [first, second] = services(system);
    const invited = await settled(system, first!.invite());
    const invitation = parseInvitation(invited.ok ? invited.value : '');
    if (!invitation.ok) throw new Error(invitation.error);
    const { id, secret } = invitation.value;
    const { network } = system.universe;
    for (let at = 0; at < 5; at++) {
      const a = system.universe.random.pick(system.hosts);
      const b = system.universe.random.pick(system.hosts);
      if (a !== b) system.after(at * 40, () => network.cut(a, b));
      system.after(at * 400 + 3_000, () => network.heal());
    }
    // A machine tries again until it knows.
    const join = async (service: InvitationService, key: string): Promise<boolean> => {
      for (;;) {
        const redeemed = await service.redeem({ id, secret, key, isProven: true });
        if (redeemed.ok) return true;
        if (redeemed.error.startsWith('This invitation was used')) return false;
      }
    };
    const joined = await settled(system, Promise.all([join(first!, 'aa'), join(second!, 'bb')]));
    expect([...joined].sort()).toEqual([false, true]);
    // The winner may ask again, because the answer may have been lost.
    const winner = joined[0] ? 'aa' : 'bb';
    expect(await settled(system, join(second!, winner))).toBe(true);
    expect(await settled(system, join(first!, winner === 'aa' ? 'bb' : 'aa'))).toBe(false);
    // Any client can name the key of the winner.
    const named = await settled(system, first!.redeem({ id, secret, key: winner, isProven: false }));
    expect(named).toEqual({ ok: false, error: expect.stringContaining('This invitation was used') });
  },
);
