// Compiled, but not run, in a folder that has only the installed package: each entry point has its types, and they are
// strict.
import {
  type CellRemains,
  type CommitWay,
  type Key,
  Peer,
  type PeerOptions,
  type Places,
  type Problem,
  type Range,
  type StatusReport,
  type Transaction,
} from 'selfman';
import { type App, loop, openApp } from 'selfman/app';
import { simulateApp } from 'selfman/app/testing';
import { type Client, connect } from 'selfman/client';
import { component, event, port, type Scheduler, System, state, upgrade } from 'selfman/component';
import { exclusive } from 'selfman/component/async';
import { place } from 'selfman/component/placement';
import { check } from 'selfman/component/testing';
import { abroad, Ferry, offer, watchLoss } from 'selfman/ferry';
import { createOverlay, type Found } from 'selfman/overlay';
import { asks, course, exponential, linearizable, simulate, startAfter, stochastic } from 'selfman/simulator';
import { exploreFile } from 'selfman/simulator/explorer';
import { guarded } from 'selfman/simulator/guard';
import { type ProgramInit, protocol, service, text } from 'selfman/world';
import { startProgram } from 'selfman/world/real';

const Count = port('count', { requests: { add: event<number>() }, indications: { total: event<number>() } });
const CounterV1 = component('counter', {
  provides: { count: Count },
  setup: ({ provides: { count } }) => {
    let total = 0;
    count.on.add((number) => count.emit.total((total += number)));
    return state({ dump: () => total, load: (kept) => void (total = kept) });
  },
});
const CounterV2 = component('counter', {
  version: 2,
  provides: { count: Count },
  upgrade: upgrade(CounterV1, (total) => ({ total })),
  setup: () => state({ dump: () => ({ total: 0 }), load: () => {} }),
});
const Text = component('text', { provides: { count: Count }, setup: () => state({ dump: () => '', load: () => {} }) });

export function change(scheduler: Scheduler): void {
  const system = new System({ scheduler });
  const counter = system.create(CounterV1);
  system.reconfigure((tx) => tx.replace(counter, CounterV2));
  // @ts-expect-error: nobody says how a number becomes a text
  system.reconfigure((tx) => tx.replace(counter, Text));
}

check(CounterV1, {}, ({ provides: { count } }) => {
  count.trigger.add(1);
  count.expect.total(1);
  // @ts-expect-error: a total is a number
  count.expect.total('1');
});

/** A program that needs nothing of the outside does not say what it is set up with. */
const Counter = component('counter', {
  provides: { service: service<number, number>('counter') },
  setup: ({ provides: { service: request } }) => {
    let count = 0;
    request.on.ask(({ call, reply }) => reply.tell((count += call)));
  },
});
const load = stochastic('load', { every: exponential(20), times: 50, does: asks(() => 1, { clients: 2 }) });
const apply = (count: number, call: number) => ({ next: count + call, answer: count + call });
const trial = {
  name: 'counter',
  peers: 1,
  program: Counter,
  course: course([load], startAfter(load, 100)),
  checks: [linearizable({ initial: 0, apply })],
};
export const violations: readonly string[] = guarded(() => simulate(trial, 1)).result.violations;
/** The types that signatures mention have names. */
export type Named = [CellRemains, CommitWay, Key, Places<unknown, string>, Problem, Range];
/** Types that a program may use for its own variables and parameters. */
export const survives = ({ cells }: StatusReport): number => Math.min(...cells.map((cell) => cell.survivesFailuresNow));
export function optionsOf(contact: string | undefined): PeerOptions {
  const options: PeerOptions = { name: 'a', data: './data' };
  if (contact !== undefined) options.join = [contact];
  return options;
}
export function misuse(tx: Transaction<string, unknown>): void {
  // @ts-expect-error: the store alone commits a transaction
  tx.command();
}
export const Finder = component('finder', {
  provides: { service: service<Key, Found>('finder') },
  setup: (context, init: ProgramInit) => {
    const { ring, network } = createOverlay(context, { ...init, protocols: { chat: protocol('chat', 100, text) } });
    context.provides.service.on.ask(({ call, reply }) => ring.emit.find({ key: call, reply }));
    // @ts-expect-error: a message of this protocol is a text
    network.chat.emit.send({ to: 'example.org:7000', message: 1 });
  },
});
export const entryPoints = {
  start: Peer.start,
  exclusive,
  place,
  startProgram,
  abroad,
  Ferry,
  offer,
  watchLoss,
  exploreFile,
};

export const client: Promise<Client> = connect('redis://127.0.0.1:6401');
export const app: Promise<App> = client.then(({ store }) => openApp(store));

type Valve = 'open' | 'closed';
export const outputs = [
  loop('union', {
    everyMs: 1_000,
    initial: 'closed' as Valve,
    safe: 'closed',
    measure: async () => 27,
    decide: (moisture, valve) => (moisture < 30 ? 'open' : valve),
    act: (valve, { tx }) => tx.put('valve', valve satisfies Valve),
    effect: (valve) => valve satisfies Valve,
  }),
  loop('number', {
    everyMs: 1_000,
    initial: 0,
    safe: 1,
    measure: () => 27,
    decide: (measured, output) => output + measured,
    act: (output, { tx }) => tx.put('rate', output.toFixed()),
  }),
];

export const simulated: Promise<void> = simulateApp((app) => app.advance(1), { seeds: 2 });
