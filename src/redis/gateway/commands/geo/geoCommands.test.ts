import { expect, test } from 'vitest';
import { TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';
import { talkTo } from '../../../../../test/fixtures/store/redisTalk.ts';
import { Random } from '../../../../foundation/base/index.ts';
import { pointOfScore, scoreOfPoint, scoresOf } from './geohash.ts';
import { coveringTiles, distanceBetween, distanceWithin, partsInReach } from './shape.ts';

test('a search finds the same members as a look at each, also across the date line', () => {
  const say = talkTo(new TestGateway().upgrade());
  const random = new Random(1);
  const point = () => ({
    longitude: ((355 + 10 * random.fraction()) % 360) - 180,
    latitude: 60 + 9 * random.fraction(),
  });
  // Half of the members have one score, so that pages end among them.
  const crowded = point();
  const points = Array.from({ length: 400 }, (_, i) => (i % 2 === 0 ? crowded : point()));
  say(`GEOADD k ${points.map(({ longitude, latitude }, i) => `${longitude} ${latitude} m${i}`).join(' ')}`);
  for (let i = 0; i < 20; i++) {
    const center = point();
    const radius = random.below(600_000);
    const near = points.flatMap((one, j) =>
      distanceBetween(center, pointOfScore(scoreOfPoint(one))) <= radius ? [`m${j}`] : [],
    );
    const found = say(`GEOSEARCH k FROMLONLAT ${center.longitude} ${center.latitude} BYRADIUS ${radius} m`);
    expect((found.match(/m\d+/g) ?? []).sort()).toEqual(near.sort());
  }
});

test('the parts of tiles that a shape cannot reach hold none of its points', () => {
  const random = new Random(2);
  const point = () => ({ longitude: 360 * random.fraction() - 180, latitude: 170 * random.fraction() - 85 });
  for (let i = 0; i < 200; i++) {
    const center = point();
    const width = random.below(9e6);
    const height = random.below(9e6);
    const shape =
      i % 2 === 0 ? ({ kind: 'box', width, height } as const) : ({ kind: 'circle', radius: width } as const);
    const tiles = coveringTiles(shape, center);
    const parts = tiles.flatMap((tile) => partsInReach(shape, center, tile, 2));
    const scores = Array.from({ length: 200 }, () => scoreOfPoint(point()));
    const inside = scores.filter((score) => distanceWithin(shape, center, pointOfScore(score)) !== undefined);
    const [all, kept] = [tiles, parts].map((some) => {
      const ranges = some.map(scoresOf);
      return inside.filter((score) => ranges.some(({ from, to }) => from <= score && score < to));
    });
    expect(kept).toEqual(all);
  }
});

test('scores, hashes and distances are those of Redis', () => {
  const say = talkTo(new TestGateway().upgrade());
  say('GEOADD k 13.361389 38.115556 a 15.087269 37.502669 b');
  expect(say('ZSCORE k a', 'GEOHASH k a', 'GEODIST k a b km')).toBe(
    '$16 3479099956230698 *1 $11 sqc8b49rny0 $8 166.2742',
  );
  expect(say('GEORADIUSBYMEMBER k a 200 km COUNT 1 STOREDIST to', 'ZSCORE to a')).toBe(':1 $1 0');
  expect(say('COMMAND GETKEYS GEORADIUS k 0 0 1 m STORE to')).toBe('*2 $1 k $2 to');
});

test('a destination with a long key takes a long member', () => {
  const say = talkTo(new TestGateway().upgrade());
  const to = 't'.repeat(1_000);
  say(`GEOADD k 0 0 ${'m'.repeat(1_000)}`, `SET ${to} old`);
  expect(say(`GEORADIUS k 0 0 1 km STORE ${to}`, `ZCARD ${to}`)).toBe(':1 :1');
});
