import { goal } from './deployedApps.mjs';
import { dayOf, goalMs, HostedService, lines, madeDay } from './hostedService.mjs';

const day = '1998-07-07';
const oneIn = 20;
const fixed = 8;

function run(seed, isOn, counts) {
  const count = isOn ? { min: 1, max: 20 } : { min: fixed, max: fixed };
  const service = new HostedService({ seed, count, isOn, isGuarded: isOn });
  for (const requests of counts) service.run(60, requests / oneIn / 60);
  const over = service.minutes.filter(({ p99 }) => p99 > goalMs).length / service.minutes.length;
  return { ...service, over, refused: service.refused };
}

export const experiment = {
  title: 'A day of the world cup',
  run({ seed, trace }) {
    const counts = trace === undefined ? madeDay() : dayOf(trace, day);
    const [off, on] = [run(seed, false, counts), run(seed, true, counts)];
    const cost = on.instanceMinutes / off.instanceMinutes;
    const row = (name, one) => [name, `${(100 * one.over).toFixed(2)} %`, Math.round(one.instanceMinutes), one.changes];
    const source =
      trace === undefined
        ? 'A made day with a peak in the evening. `--trace PATH` takes requests per minute of the 1998 World Cup site (Arlitt and Jin), as in `nimamahmoudi/worldcup98-dataset`.'
        : `Requests per minute of the 1998 World Cup site on 7 July, one in ${oneIn} (Arlitt and Jin).`;
    const plot = (field) =>
      [...off.minutes.map((one) => [one, `off (${fixed})`]), ...on.minutes.map((one) => [one, 'on'])].map(
        ([one, name]) => ({
          ...{ minute: one.minute, value: field(one), name },
        }),
      );
    return {
      method: `${source} Each needs 40 ms of a core, and the goal is a 99th percentile below ${goalMs} ms. With the manager on, the requests pass overload protection, all from one address.`,
      columns: ['manager', 'minutes above the goal', 'instance-minutes', 'changes'],
      rows: [row(`off, ${fixed} instances`, off), row('on', on)],
      goals: [
        goal('minutes above the goal', `${(100 * on.over).toFixed(2)} %`, '≤ 0.1 %', on.over <= 0.001),
        goal(`cost beside ${fixed} instances`, `${(100 * cost).toFixed(0)} %`, '≤ 40 %', cost <= 0.4),
        goal('changes in the day', on.changes, '≤ 30', on.changes <= 30),
        goal('requests that overload protection refuses', on.refused, '0', on.refused === 0),
      ],
      plots: {
        instances: lines(
          plot(({ instances }) => instances),
          'instances',
        ),
        latency: lines(
          plot(({ p99 }) => Math.min(p99, 1_000)),
          'p99 of a minute, in ms',
        ),
        load: lines(
          on.minutes.map(({ minute, perSecond }) => ({ minute, value: perSecond, name: 'load' })),
          'requests per second',
          '',
        ),
      },
    };
  },
};
