import { describe, expect, test } from 'vitest';
import { ComponentRig } from '../../../test/fixtures/rigs/componentRig.ts';
import { type Channel, type ConnectOptions, component, event, openEvent, port, subtype } from './index.ts';

const Message = openEvent('message', event<{ to: number }>());
const Ping = subtype(Message, 'ping', event<{ nonce: number }>());
const Urgent = subtype(Ping, 'urgent', event<{ why: string }>());
const Pong = subtype(Message, 'pong', event<{ nonce: number }>());
const Mail = port('mail', { requests: { send: Message } });

/** Handles each event of the family separately, and records which handlers an event reached. */
const Reader = component('reader', {
  provides: { mail: Mail },
  setup: ({ provides: { mail } }, heard: string[]) => {
    mail.on.send(({ to }) => heard.push(`message to ${to}`));
    mail.on.send.of(Ping)(({ to, nonce }) => heard.push(`ping ${nonce} to ${to}`));
    mail.on.send.of(Urgent)(({ why }) => heard.push(`urgent: ${why}`));
  },
});

/** A reader behind `depth` composites, and a component that sends to it. */
function make({ depth = 0, select }: { depth?: number; select?: ConnectOptions<typeof Mail>['select'] } = {}) {
  const rig = new ComponentRig();
  const heard: string[] = [];
  const Shell = component('shell', {
    provides: { mail: Mail },
    setup: (context, left: number) => {
      const child = left === 0 ? context.create(Reader, heard) : context.create(Shell, left - 1);
      context.export(child.provides.mail, 'mail');
    },
  });
  const sends: {
    ping: (nonce: number) => void;
    urgent: (why: string) => void;
    message: () => void;
    pong: () => void;
  }[] = [];
  const Writer = component('writer', {
    requires: { mail: Mail },
    setup: ({ requires: { mail } }) => {
      const ping = mail.emit.send.of(Ping);
      const urgent = mail.emit.send.of(Urgent);
      const pong = mail.emit.send.of(Pong);
      sends.push({
        message: () => mail.emit.send({ to: 1 }),
        ping: (nonce) => ping({ to: 1, nonce }),
        urgent: (why) => urgent({ to: 1, nonce: 0, why }),
        pong: () => pong({ to: 2, nonce: 0 }),
      });
    },
  });
  const channel: Channel = rig.root(({ create, connect }) =>
    connect(create(Shell, depth).provides.mail, create(Writer).requires.mail, select === undefined ? {} : { select }),
  );
  const said = (): string[] => {
    rig.system.run();
    return heard.splice(0);
  };
  return { rig, channel, said, ...sends[0]! };
}

describe('an open event', () => {
  test.each([0, 4])(
    'reaches the handlers of its own type first and then those of its base types, through %i composites',
    (depth) => {
      const { said, message, ping, urgent, pong } = make({ depth });
      message();
      expect(said()).toEqual(['message to 1']);
      ping(7);
      expect(said()).toEqual(['ping 7 to 1', 'message to 1']);
      urgent('fire');
      expect(said()).toEqual(['urgent: fire', 'ping 0 to 1', 'message to 1']);
      pong();
      expect(said()).toEqual(['message to 2']);
    },
  );

  test('keeps its subtype while it waits in a channel', () => {
    const { said, ping, channel } = make();
    channel.hold();
    ping(1);
    expect(said()).toEqual([]);
    channel.resume();
    expect(said()).toEqual(['ping 1 to 1', 'message to 1']);
  });

  test('passes a channel that selects by a field of its base', () => {
    const { said, ping, pong, message } = make({ select: { event: 'send', field: 'to', value: 1 } });
    ping(1);
    pong();
    message();
    expect(said()).toEqual(['ping 1 to 1', 'message to 1', 'message to 1']);
  });

  test('reaches a handler that subscribes after the event was first sent', () => {
    const rig = new ComponentRig();
    const heard: number[] = [];
    let listen = (): void => {};
    const Late = component('late', {
      provides: { mail: Mail },
      setup: ({ provides: { mail } }) => {
        listen = () => mail.on.send.of(Ping)(({ nonce }) => heard.push(nonce));
      },
    });
    const ping = rig.root((context) => context.attach(context.create(Late).provides.mail).emit.send.of(Ping));
    ping({ to: 1, nonce: 1 });
    rig.system.run();
    listen();
    ping({ to: 1, nonce: 2 });
    rig.system.run();
    expect(heard).toEqual([2]);
  });

  test('is refused with a reason if it is not of the family and the type check was bypassed', () => {
    const Letter = openEvent('letter', event<{ to: number }>());
    const rig = new ComponentRig();
    const { on, emit } = rig.root((context) => {
      const heard: string[] = [];
      return context.attach(context.create(Reader, heard).provides.mail);
    });
    expect(on).toBeDefined();
    const talkedOut = Letter as unknown as typeof Ping;
    expect(() => emit.send.of(talkedOut)).toThrow('letter is not a subtype of the event send');
  });
});
