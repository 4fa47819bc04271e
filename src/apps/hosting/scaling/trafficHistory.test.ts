import { expect, test } from 'vitest';
import { noRelease } from '../instance.ts';
import { noFigures, TrafficHistory } from './trafficHistory.ts';

test('refused and held requests are demand, and no traffic of a release (LOAD-5)', () => {
  const history = new TrafficHistory(60_000);
  const served = { ...noFigures, app: 'shop', service: 'web', release: 1, requests: 10, latencies: [10] };
  const shed = { ...served, release: noRelease, requests: 90, latencies: [0, 8] };

  history.learn([], 0);
  history.learn([{ peer: 'a', life: '', traffic: [served, shed] }], 1_000);

  expect(history.since('shop', 'web', 1, 0)).toMatchObject({ requests: 10, latencies: [10] });
  expect(history.demandSince('shop', 'web', 1, 0)).toMatchObject({ requests: 100, latencies: [10, 8] });
});
