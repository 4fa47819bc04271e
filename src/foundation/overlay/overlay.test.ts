import { expect, test } from 'vitest';
import { component } from '../component/index.ts';
import { encode, type ProgramInit, protocol, service, text } from '../world/index.ts';
import { Universe } from '../world/simulated/index.ts';
import { allKeys, type Coordinate, createOverlay, type Place, roundTripMs } from './index.ts';

const greetings = protocol('greetings', 100, text, { mayJoin: true });

interface State {
  place?: Place;
  peers?: number;
  meanLoad?: number;
  coordinate?: Coordinate;
  readonly heard: string[];
  act?: (call: 'broadcast' | 'greet') => void;
  setSystem?: (systemId: string) => void;
}

/** A node that records what its overlay reports. Its own protocol has the same name as one of the overlay. */
const Recorder = component('recorder', {
  provides: { service: service('recorder') },
  setup: (context, { state, ...init }: Omit<ProgramInit, 'show'> & { readonly state: State }) => {
    const overlay = createOverlay(context, { ...init, protocols: { ring: greetings } });
    overlay.ring.on.moved((place) => void Object.assign(state, { place }));
    overlay.size.on.estimated(({ peers, load }) => void Object.assign(state, { peers, meanLoad: load.mean }));
    overlay.coordinates.on.located(({ coordinate }) => void Object.assign(state, { coordinate }));
    overlay.multicast.on.delivered(({ topic }) => void state.heard.push(topic));
    overlay.network.ring.on.received(({ message }) => void state.heard.push(message));
    context.onStart(() => overlay.size.emit.report({ load: 7 }));
    const act = context.ref((call: 'broadcast' | 'greet') => {
      if (call === 'greet') overlay.network.ring.emit.send({ to: state.place!.successor!.address, message: 'hello' });
      else overlay.multicast.emit.tell({ topic: 'news', keys: allKeys, payload: encode(text, '') });
    });
    const setSystem = context.ref((systemId: string) => overlay.links.emit.setSystem({ systemId }));
    state.act = (call) => act.tell(call);
    state.setSystem = (systemId) => setSystem.tell(systemId);
  },
});

function start(count: number) {
  const universe = new Universe({ seed: 1, network: { latencyMs: 20, tailMs: 0 } });
  const states = Array.from({ length: count }, (): State => ({ heard: [] }));
  const hosts = states.map((state, i) =>
    universe.addHost(`n${i}`, ({ system, platform }) => {
      system.create(Recorder, { platform, peers, state }).start();
    }),
  );
  const peers: string[] = hosts.map(({ address }) => address);
  for (const host of hosts) host.start();
  return { universe, states, hosts };
}

function expectOneRing(states: readonly State[]): void {
  const places = states.map(({ place }) => place!).sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
  expect(places.map(({ predecessor }) => predecessor)).toEqual(places.map((_, i) => places.at(i - 1)!.self));
  for (const { peers } of states) expect(Math.abs(peers! / states.length - 1)).toBeLessThan(0.1);
}

test('nodes form a ring, estimate their number, load and distances, and carry messages', () => {
  const { universe, states } = start(20);
  universe.runFor(90_000);
  expectOneRing(states);
  for (const { meanLoad } of states) expect(meanLoad).toBeCloseTo(7);
  const predicted = states.slice(1).map(({ coordinate }) => roundTripMs(states[0]!.coordinate!, coordinate!));
  expect(Math.abs(predicted.sort((a, b) => a - b)[9]! - 40)).toBeLessThan(15);
  states[3]!.act!('broadcast');
  universe.runFor(1_000);
  for (const { act } of states) act!('greet');
  universe.runFor(1_000);
  expect(states.map(({ heard }) => heard)).toEqual(states.map(() => ['news', 'hello']));
});

test('the estimate follows a long cut, and the merge after it', () => {
  const { universe, states } = start(16);
  universe.runFor(30_000);
  const parts = [states.slice(0, 6), states.slice(6)];
  for (const [i, part] of parts.entries()) for (const { setSystem } of part) setSystem!(`${i + 1}`.repeat(16));
  universe.runFor(150_000);
  for (const part of parts) expectOneRing(part);
  for (const { setSystem } of states) setSystem!('1'.repeat(16));
  universe.runFor(150_000);
  expectOneRing(states);
});

test('the first node returns to its position after a restart, although it starts a ring of its own', () => {
  const { universe, states, hosts } = start(8);
  universe.runFor(30_000);
  const { self } = states[0]!.place!;
  hosts[0]!.kill();
  universe.runFor(20_000);
  hosts[0]!.start();
  universe.runFor(90_000);
  expect(states[0]!.place!.self).toEqual(self);
  expectOneRing(states);
});
