import { skewed } from './loadedSystem.mjs';
import { keys, stabilityExperiment } from './stability.mjs';

/** Requests in each minute around the busiest one, in percent of it. From M. Arlitt and T. Jin, 1998 World Cup Web Site Access Logs. */
const percents = [
  69, 70, 69, 68, 69, 70, 70, 69, 69, 72, 71, 73, 73, 73, 74, 73, 71, 72, 73, 74, 73, 76, 77, 78, 77, 76, 77, 78, 80,
  79, 83, 83, 83, 82, 87, 87, 88, 91, 95, 98, 100, 98, 96, 89, 81, 74, 65, 59, 56, 54,
];

export const experiment = stabilityExperiment({
  title: 'A peak and its end',
  method:
    'A skewed load follows the web site of the 1998 World Cup around its busiest minute (logs by M. Arlitt and T. Jin), up to 65 % of all cores.',
  minutes: percents.length,
  settledFrom: 10,
  onMinute: (system, minute) => system.load(0.08 + 0.0057 * percents[minute], skewed(keys)),
});
