import { goal } from './deployedApps.mjs';
import { goalMs, HostedService, lines } from './hostedService.mjs';

const [usual, high] = [20, 100];
const stepSeconds = 5;

/** How long the 99th percentile stays above the goal after the load has grown. */
function run(seed, isOn) {
  const service = new HostedService({ seed, count: { min: 2, max: 20 }, isOn });
  service.run(600, usual);
  const seen = [];
  let overSeconds = 0;
  for (let second = 0; second < 600; second += stepSeconds) {
    const before = service.latenciesNow();
    service.run(stepSeconds, high);
    const p99 = service.p99Since(before);
    if (p99 > goalMs) overSeconds = second + stepSeconds;
    seen.push({ minute: second / 60, value: Math.min(p99, 2_000), name: isOn ? 'on' : 'off' });
  }
  return { seen, overSeconds, instances: service.instances };
}

export const experiment = {
  title: 'Five times the load',
  run({ seed }) {
    const [off, on] = [run(seed, false), run(seed, true)];
    const text = ({ overSeconds }) => (overSeconds >= 600 ? 'to the end' : overSeconds);
    return {
      method: `From ${usual} to ${high} requests per second at once. Each needs 40 ms of a core, an instance starts in 5 s, and the goal is a 99th percentile below ${goalMs} ms.`,
      columns: ['manager', 'seconds above the goal', 'instances after 10 minutes'],
      rows: [
        ['off', text(off), off.instances],
        ['on', text(on), on.instances],
      ],
      goals: [
        goal('seconds above the goal, on', on.overSeconds, '≤ 30', on.overSeconds <= 30),
        goal('seconds above the goal, off', text(off), 'to the end', off.overSeconds >= 600),
      ],
      plots: { latency: lines([...off.seen, ...on.seen], 'p99 of 5 s, in ms') },
    };
  },
};
