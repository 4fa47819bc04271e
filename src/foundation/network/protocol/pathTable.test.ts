import { expect, test } from 'vitest';
import { channelTickMs, silentMs, silentMsMax, slowSilenceMs, steadyMs } from './limits.ts';
import { PathTable } from './pathTable.ts';

/** A table with a channel to c, and one of each given kind to b, which is named after its kind. */
function tableWith(...kinds) {
  const table = new PathTable();
  table.add({ channel: 'c', peer: 'c', kind: 'direct' });
  for (const kind of kinds) table.add({ channel: kind, peer: 'b', kind, via: kind === 'forwarded' ? 'c' : undefined });
  return table;
}

/** Lets time pass in which only these channels to b answer. Returns the channels that broke. */
function pass(table, ms, ...answering) {
  return Array.from({ length: ms / channelTickMs }).flatMap(() => {
    for (const channel of ['c', ...answering]) table.onHeartbeat(channel, 0);
    return table.tick();
  });
}

test('new streams take the best kind of path that answers', () => {
  const table = tableWith('forwarded', 'dial-back', 'direct');
  expect(table.usable('b').kind).toBe('direct');

  pass(table, silentMs, 'dial-back', 'forwarded');
  expect(table.usable('b').kind).toBe('dial-back');

  pass(table, silentMs, 'forwarded');
  expect(table.usable('b').kind).toBe('forwarded');
  expect(table.link('b')).toBeUndefined();
});

test('a silent path is broken once another one keeps answering (NET-3)', () => {
  const table = tableWith('direct', 'forwarded');
  expect(pass(table, silentMs, 'forwarded')).toEqual([]);
  expect(pass(table, 2 * channelTickMs, 'forwarded')).toEqual(['direct']);
});

test('a stalled peer keeps its streams, in whatever order its channels answer again (NET-3)', () => {
  const table = tableWith('direct', 'dial-back');
  expect(pass(table, silentMsMax / 2)).toEqual([]);
  expect(table.usable('b')).toBeUndefined();

  expect(pass(table, channelTickMs, 'dial-back')).toEqual([]);
  expect(pass(table, silentMsMax, 'dial-back', 'direct')).toEqual([]);
});

test('the paths to a peer that stays silent break in the end', () => {
  expect(pass(tableWith('direct'), silentMsMax)).toEqual(['direct']);
});

test('a full queue lengthens the timeout, but not the distance', () => {
  const table = tableWith('direct');
  table.onHeartbeat('direct', 20);
  table.onHeartbeat('direct', 2_000);

  pass(table, 2 * silentMs);
  expect(table.usable('b').roundTripMs).toBe(20);
});

test('a forwarded path is superseded only by a link that has been steady', () => {
  const table = tableWith('forwarded', 'direct');
  pass(table, steadyMs - channelTickMs, 'direct', 'forwarded');
  expect(table.paths.superseded).toEqual([]);

  pass(table, channelTickMs, 'direct', 'forwarded');
  expect(table.paths.superseded).toEqual(['forwarded']);
});

test('a path through a peer that has stopped keeps its streams and takes no new ones', () => {
  const table = tableWith('forwarded');
  table.onClose('c');

  expect(table.usable('b')).toBeUndefined();
  expect(table.paths.channels).toContain('forwarded');
});

test('a path whose port refuses new connections keeps its streams, and is avoided by both peers', () => {
  const table = tableWith('direct', 'dial-back');
  table.onDial('b', true);
  expect(pass(table, silentMsMax, 'direct', 'dial-back')).toEqual([]);
  expect(table.usable('b').kind).toBe('dial-back');
  expect(table.isBlockedHere('direct')).toBe(true);

  table.onHeartbeat('dial-back', 0, true);
  expect(table.usable('b')).toBeUndefined();

  table.onDial('b', false);
  expect(table.usable('b').kind).toBe('direct');
});

test('a peer is slow while all its channels answer late or not at all', () => {
  const table = tableWith('direct', 'dial-back');
  const isSlowAfter = (channel, roundTripMs) => {
    table.onHeartbeat(channel, roundTripMs);
    return table.isSlow('b');
  };

  const channels = ['direct', 'direct', 'dial-back', 'dial-back'];
  expect(channels.map((channel) => isSlowAfter(channel, 900))).toEqual([false, false, false, true]);
  expect(isSlowAfter('direct', 1)).toBe(false);

  pass(table, slowSilenceMs);
  expect([table.isSlow('b'), table.isSlow('c')]).toEqual([true, false]);
});

test('single late heartbeats add little to the jitter', () => {
  const table = tableWith('direct');
  expect(table.jitterMs('b')).toBe(0);

  for (const ms of [40, 95, 41, 43, 70, 42, 40, 300]) table.onHeartbeat('direct', ms);
  expect(table.jitterMs('b')).toBe(3);
});
