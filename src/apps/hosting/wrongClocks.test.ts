import { describe, expect, test } from 'vitest';
import { AppCluster, web } from '../../../test/fixtures/rigs/appCluster.ts';
import { minuteText } from '../../foundation/base/index.ts';

const dayMs = 86_400_000;
const tick = {
  name: 'tick',
  command: 'true',
  schedule: '* * * * *',
  uses: [],
  environment: {},
  secrets: [],
  memoryBytes: 1,
};

describe.each([300 * dayMs, 7_200_000, -7_200_000, -300 * dayMs])(
  'with a clock that is off by %i ms (CLOCK-1)',
  (errorMs) => {
    const lastRunOf = ({ placed }: AppCluster) => placed.runs.at(-1)?.id;

    test('jobs run by that clock, and go on after its correction', () => {
      const cluster = new AppCluster('abc');
      cluster.deploy({ jobs: [tick] });
      cluster.run(130);

      for (const clockErrorMs of [errorMs, 0]) {
        cluster.clockErrorMs = clockErrorMs;
        cluster.run(120);
        expect(lastRunOf(cluster)).toBe(`tick@${minuteText(cluster.nowMs + clockErrorMs - 1_000)}`);
      }
      expect(cluster.stage.violations).toEqual([]);
    });

    test('a release from that clock passes its canary in the usual time, and its jobs run', () => {
      const secondsUntilLive = (clockErrorMs: number): number => {
        const cluster = new AppCluster('abc');
        cluster.deploy();
        cluster.run(30);

        cluster.clockErrorMs = clockErrorMs;
        cluster.deploy({ jobs: [tick] });
        let seconds = 0;
        cluster.run(300, () => {
          if (cluster.app.rollout!.phase === 'judging') cluster.clockErrorMs = 0;
          if (cluster.app.live === 1) seconds++;
        });

        expect(lastRunOf(cluster)).toBe(`tick@${minuteText(cluster.nowMs - 1_000)}`);
        return seconds;
      };

      expect(secondsUntilLive(errorMs)).toBe(secondsUntilLive(0));
    });

    test('the only instance of a worker is replaced neither earlier nor later', () => {
      const stepsWith = (clockErrorMs: number): readonly string[] => {
        const cluster = new AppCluster('abc');
        cluster.deploy({ services: [{ ...web, path: '', instances: { min: 1, max: 1 } }] });
        cluster.run(30);

        cluster.kill(cluster.placed.instances[0]!.peer);
        cluster.run(2);
        cluster.clockErrorMs = clockErrorMs;
        const shown: string[] = [];
        cluster.run(30, () => shown.push(cluster.shown));
        return shown;
      };

      expect(new Set(stepsWith(0)).size).toBeGreaterThan(1);
      expect(stepsWith(errorMs)).toEqual(stepsWith(0));
    });
  },
);
