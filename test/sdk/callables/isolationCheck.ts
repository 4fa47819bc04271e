import { expect } from 'vitest';
import { encode } from '../../../src/foundation/base/index.ts';
import { values } from '../../../src/sdk/appSdk/callable/values.ts';
import { channelOf, memberKey } from '../../../src/sdk/appSdk/core/callable/keys.ts';
import { envelope, type Request } from '../../../src/sdk/appSdk/core/callable/messages.ts';
import { eventually } from '../../fixtures/testBed/dataChecks.ts';
import { type CounterApp, counterNames } from './counterApp.ts';

const name = 'shared';
const ids = { first: 1, second: 2, publishedBySecond: 3, publishedByFirst: 4 };

/** Checks that a new application has its own counters, and that its Redis login does not reach those of the first. */
export async function expectIsolated(first: CounterApp, second: CounterApp): Promise<void> {
  expect(await second.request('/ids', ...counterNames)).toEqual(counterNames.map(() => []));
  await first.request('/add', name, ids.first);
  await second.request('/add', name, ids.second);

  const channels = await channelsOf(first);
  const visible = await channelsOf(second);
  expect(visible.filter((channel) => channels.includes(channel))).toEqual([]);

  const prefixed = channels.map((channel) => `selfman:store:${first.name}.data:${channel}`);
  for (const command of ['SPUBLISH', 'PUBLISH'])
    await publishCall(second, command, [...channels, ...prefixed], ids.publishedBySecond);

  // The same message takes effect with the right login, so the ones above were valid.
  await eventually(async () => {
    await publishCall(first, 'SPUBLISH', channels, ids.publishedByFirst);

    expect(await first.request('/ids', name)).toEqual([[ids.first, ids.publishedByFirst]]);
  });
  expect(await second.request('/ids', name)).toEqual([[ids.second]]);
}

async function channelsOf(app: CounterApp): Promise<string[]> {
  const keys = await app.request<string[]>('/keys', memberKey('*'));

  return keys.map((key) => channelOf(key.slice(memberKey('').length)));
}

/** Publishes the message by which an instance would call `add`. */
async function publishCall(app: CounterApp, command: string, channels: readonly string[], id: number): Promise<void> {
  const request: Request = {
    kind: 'request',
    tag: 1,
    floor: 1,
    slot: 0,
    to: { type: 'counter', name },
    action: 'call',
    method: 'add',
    args: values.encode([id], 'arguments'),
    nestedId: undefined,
    isRepeated: true,
  };
  const bytes = encode(envelope, { kind: 'messages', from: app.name, messages: [request] });

  for (const channel of channels) await app.request('/publish', command, channel, Buffer.from(bytes).toString('hex'));
}
