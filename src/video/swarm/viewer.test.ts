import { expect, test } from 'vitest';
import { encode, parse } from '../../foundation/base/index.ts';
import { Universe } from '../../foundation/world/simulated/index.ts';
import { SimulatedAudience } from '../../simulator/video/simulatedAudience.ts';
import { linkMessage } from './index.ts';

/** `count` viewers that have played for some time, in one site or each in its own. */
function audienceOf(count, isOneSite, options = {}, seed = 1) {
  const audience = new SimulatedAudience(new Universe({ seed }), options);
  const site = audience.addSite();
  for (let i = 0; i < count; i++) {
    audience.join(isOneSite ? site : audience.addSite());
    audience.universe.runFor(200);
  }
  audience.universe.runFor(12_000);
  return { audience, site, universe: audience.universe };
}

const stallsOf = ({ watching }) => watching.reduce((sum, { playback }) => sum + playback.stalls, 0);
const layouts = [
  ['one site', true],
  ['separate sites', false],
];

test.each(layouts)('12 viewers in %s cost about one copy, also after some have crashed', (_, isOneSite) => {
  const { audience, universe } = audienceOf(12, isOneSite);
  expect(audience.copiesIn(10_000)).toBeLessThan(1.15);
  expect(audience.peers.coordinator.audience).toMatchObject({ viewers: 12, sites: isOneSite ? 1 : 12 });
  for (const watcher of audience.watching.slice(0, 3)) audience.leave(watcher, true);
  universe.runFor(24_000);
  expect(audience.copiesIn(10_000)).toBeLessThan(1.15);
  expect(stallsOf(audience)).toBe(0);
});

test.each(layouts)('the loss of the coordinator and its peer stalls no viewer in %s', (_, isOneSite) => {
  const { audience, universe } = audienceOf(8, isOneSite);
  audience.peers.kill(audience.peers.peers[0], { isCoordinator: true });
  universe.runFor(24_000);
  expect(audience.copiesIn(10_000)).toBeLessThan(1.15);
  expect(stallsOf(audience)).toBe(0);
});

test('after a pause of the ingest the viewers regain their latency, and share again', () => {
  const { audience, universe } = audienceOf(4, true);
  audience.peers.kill(audience.peers.peers[0], { isIngest: true });
  universe.runFor(50_000);
  const stalls = stallsOf(audience);
  expect(audience.copiesIn(10_000)).toBeLessThan(1.15);
  expect(stallsOf(audience)).toBe(stalls);
});

test('the two rings of a site that was cut merge again', () => {
  const { audience, universe } = audienceOf(8, true, { share: 'site' });
  for (const [i, { host }] of audience.watchers.entries()) host.side = i % 2;
  universe.runFor(20_000);
  expect(audience.copiesIn(10_000)).toBeGreaterThan(1.9);
  for (const { host } of audience.watchers) host.side = 0;
  universe.runFor(40_000);
  expect(audience.copiesIn(10_000)).toBeLessThan(1.15);
  expect(stallsOf(audience)).toBe(0);
});

test.each(layouts)('forged pieces are rejected in %s, and their sender is banned (TV-1)', (_, isOneSite) => {
  const { audience, site, universe } = audienceOf(0, true);
  const forger = audience.join(site, { misconduct: 'corrupts' });
  universe.runFor(5_000);
  const honest = [1, 2, 3].map(() => audience.join(isOneSite ? site : audience.addSite()));
  const lines = [];
  for (const { host } of honest) host.onDebug = (line) => lines.push(line);
  universe.runFor(30_000);
  expect(audience.violations).toEqual([]);
  for (const event of ['banned viewer', 'by HTTP', 'the parent is']) expect(lines.join()).toContain(event);
  expect(honest.some(({ playback }) => playback.viewer.stats.rejected > 0)).toBe(true);
  expect(forger.playback.viewer.stats.neighbours).toBeLessThan(3);
  expect(stallsOf(audience)).toBe(0);
});

test('a parent that sends nothing costs HTTP requests, but no stall (TV-4)', () => {
  const { audience, site, universe } = audienceOf(0, true);
  audience.join(site, { misconduct: 'withholds' });
  universe.runFor(5_000);
  const { playback } = audience.join(audience.addSite());
  universe.runFor(30_000);
  expect(playback.viewer.counters.received.http).toBeGreaterThan(audience.copyBytes(6_000));
  expect([playback.stalls, playback.stalledMs]).toEqual([0, 0]);
  expect(playback.viewer.stats.originBytes).toBeGreaterThan(audience.copyBytes(28_000));
});

test('random changes to the messages of a viewer break no other viewer', () => {
  const { audience, universe } = audienceOf(5, true);
  const { random } = universe;
  audience.watchers[0].host.tamper = (message) => {
    const bytes = encode(linkMessage, message);
    if (bytes.length > 1_000 || random.chance(0.5)) return message;
    const changed = parse(linkMessage, bytes.with(random.below(bytes.length), random.below(256)));
    return changed.ok ? changed.value : undefined;
  };
  universe.runFor(60_000);
  expect(audience.violations).toEqual([]);
  expect(stallsOf(audience)).toBe(0);
});

test.each(layouts)(
  'in %s a viewer on mobile data sends no video, and one that stops sharing has no links',
  (_, isOneSite) => {
    const { audience, site, universe } = audienceOf(2, isOneSite);
    const mobile = audience.join(isOneSite ? site : audience.addSite(), { mayUpload: false });
    const later = audience.join(isOneSite ? site : audience.addSite());
    universe.runFor(12_000);
    const { uploadedBytes, remoteBytes, siteBytes } = mobile.playback.viewer.stats;
    expect(uploadedBytes).toBe(0);
    expect(remoteBytes + siteBytes).toBeGreaterThan(0);
    later.playback.viewer.setSharing(false);
    universe.runFor(12_000);
    expect(later.host.connections.size).toBe(0);
    expect(stallsOf(audience)).toBe(0);
  },
);

test('a slow line is offered only as far as it carries', () => {
  const { audience, universe } = audienceOf(0, false);
  const slow = audience.join(audience.addSite({ up: 50_000, down: 1_000_000 }));
  universe.runFor(5_000);
  for (let i = 0; i < 4; i++) audience.join(audience.addSite());
  universe.runFor(30_000);
  const before = slow.host.remoteBytes;
  expect(audience.copiesIn(20_000)).toBeLessThan(2.1);
  expect((slow.host.remoteBytes - before) / 20).toBeLessThan(0.85 * 50_000);
  expect(stallsOf(audience)).toBe(0);
});

test.each(layouts)('a second viewer of a file in %s seeks, and gets most of it from the first', (_, isOneSite) => {
  const { audience, site, universe } = audienceOf(1, true, { segments: 60 });
  universe.runFor(60_000);
  const { playback } = audience.join(isOneSite ? site : audience.addSite());
  universe.runFor(4_000);
  playback.seek(30);
  universe.runFor(10_000);
  const { originBytes, siteBytes, remoteBytes } = playback.viewer.stats;
  expect((siteBytes + remoteBytes) / (originBytes + siteBytes + remoteBytes)).toBeGreaterThan(0.8);
  expect(playback.stalls).toBe(0);
});

test('a viewer of a file whose socket opens late starts at once, and fills its buffer from another viewer', () => {
  const { audience, site, universe } = audienceOf(1, true, { segments: 60 });
  universe.runFor(60_000);

  // A busy browser takes this long. Meanwhile HTTP could deliver the whole buffer.
  const { playback } = audience.join(site, { socketDelayMs: 2_500 });
  universe.runFor(10_000);

  const { originBytes, siteBytes } = playback.viewer.stats;
  expect(siteBytes / (originBytes + siteBytes)).toBeGreaterThan(0.8);
  expect(playback.startupMs).toBeLessThan(1_500);
  expect(playback.stalls).toBe(0);
});

test('viewers of a file in other sites get at most 13 copies from one viewer (TV-7)', () => {
  const { audience, universe } = audienceOf(1, true, { segments: 200 });
  universe.runFor(100_000);
  for (let i = 0; i < 12; i++) audience.join(audience.addSite(), { mayUpload: false });
  universe.runFor(20_000);
  const copies = audience.watchers[0].host.remoteBytes / audience.copyBytes(20_000 + 6_000);
  expect(copies).toBeGreaterThan(10);
  expect(copies).toBeLessThanOrEqual(13);
});

test('sources of a file that send nothing delay the start, but cause no stall', () => {
  const { audience, site, universe } = audienceOf(0, true, { segments: 60 });
  for (let i = 0; i < 4; i++) audience.join(site, { misconduct: 'withholds' });
  universe.runFor(60_000);
  const { playback } = audience.join(site);
  universe.runFor(40_000);
  expect(playback.startupMs).toBeLessThan(3_000);
  expect(playback.stalls).toBe(0);
});

test('viewers on slow lines that joined a small audience take on its later latency, and leave the origin', () => {
  const { audience, universe } = audienceOf(0, false);
  for (let i = 0; i < 40; i++) audience.join(audience.addSite({ up: i % 10 ? 88_000 : 4_000_000, down: 1_200_000 }));
  universe.runFor(80_000);
  expect(audience.watchers.map(({ playback }) => playback.viewer.latency.reachedMs)).toEqual(Array(40).fill(10_000));
  expect(audience.copiesIn(10_000)).toBeLessThan(1.5);
});
