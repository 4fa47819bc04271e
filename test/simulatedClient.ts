import { expect } from 'vitest';
import { type ClientHost, RemoteCalls } from '../src/sdk/client/remote/index.ts';
import type { SimulatedSystem } from '../src/simulator/simulatedSystem.ts';
import type { Command } from '../src/store/command/index.ts';
import type { Reply } from '../src/store/router/index.ts';

/** A client of simulated peers. The address `other` is a peer of `otherSystem`. */
export function simulatedClient(system: SimulatedSystem, addresses: readonly string[], otherSystem?: SimulatedSystem) {
  const silent = new Set<string>();
  const host: ClientHost = {
    after: (delayMs, run) => system.after(delayMs, run),
    atTurnEnd: (run) => system.after(0, run),
    dial: (address, events) => {
      const { universe, hosts } = address === 'other' ? otherSystem! : system;
      let isClosed = false;
      const connection = universe.connect(universe.hosts.get(address) ?? hosts[0]!, {
        data: (bytes) => void (isClosed || silent.has(address) || events.onData(bytes)),
        closed: () => void (isClosed || events.onClosed({ kind: 'unreachable', reason: 'closed' })),
      });
      return { write: (bytes) => connection.send(bytes), close: () => void (isClosed = true) };
    },
  };
  const calls = new RemoteCalls(addresses, [], host);
  const begin = (command: Command, options = {}): (() => Reply) => {
    const replies: Reply[] = [];
    calls.call(command, 5_000, options, (reply) => replies.push(reply));
    return () => {
      for (let ms = 0; replies.length === 0 && ms < 30_000; ms += 10)
        for (const one of [system, otherSystem]) one?.universe.runFor(10);
      expect(replies).toHaveLength(1);
      return replies[0]!;
    };
  };
  return { calls, silent, begin, call: (command: Command) => begin(command)() };
}
