/** The clients of `shop`. Each request enters at any machine. */
import { setTimeout as pause } from 'node:timers/promises';
import { appName, checkoutPath, loginPath, orderPath } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import {
  closingWaitMsMax,
  floodConnections,
  longPollMs,
  orderPauseMs,
  refusalPauseMs,
  stepMs,
  visitMs,
  visitPauseMsMax,
} from '../limits.ts';
import type { Visit } from '../runner/instanceModel.ts';

export const visitorKinds = ['customer', 'flood', 'latecomer'] as const;
export type VisitorKind = (typeof visitorKinds)[number];

/** Resolves with the status; undefined if the machine is down. */
export function sendRequest({ machines, random }: HostingWorld, visit: Visit): Promise<number | undefined> {
  return random.pick(machines).request(({ ingress }) => ingress.request(visit));
}

/** Sends requests that write, until the faults have ended. */
export async function keepOrdering(world: HostingWorld): Promise<void> {
  while (!world.isQuiet) {
    await sendRequest(world, { client: 'buyer', url: orderPath });
    await pause(world.random.below(2 * orderPauseMs));
  }
}

/** Each resolves when its last request has ended. */
export const visitors: Readonly<Record<VisitorKind, (world: HostingWorld) => Promise<unknown>>> = {
  async customer(world) {
    const { random } = world;

    for (const endMs = performance.now() + visitMs; performance.now() < endMs;) {
      await sendRequest(world, { client: 'customer', url: random.pick(['/', checkoutPath, loginPath]) });
      await pause(random.below(visitPauseMsMax));
    }
  },

  /** One client overloads the instances, while a customer needs them. */
  flood(world) {
    const endMs = performance.now() + visitMs;
    const connect = async (): Promise<void> => {
      while (performance.now() < endMs)
        if ((await sendRequest(world, { client: 'flood', url: '/' })) !== 200) await pause(refusalPauseMs);
    };

    return Promise.all([visitors.customer(world), ...Array.from({ length: floodConnections }, connect)]);
  },

  /** It comes in the moment in which the application falls asleep. */
  async latecomer(world) {
    const isClosing = (): boolean => world.app(appName)?.sleep?.phase === 'closing';
    for (const endMs = performance.now() + closingWaitMsMax; performance.now() < endMs && !isClosing();)
      await pause(stepMs / 4);

    await pause(world.random.below(2 * stepMs));
    await sendRequest(world, { client: 'latecomer', url: '/', idleMs: longPollMs });
  },
};
