import { skewed } from './loadedSystem.mjs';
import { keys, stabilityExperiment } from './stability.mjs';

export const experiment = stabilityExperiment({
  title: 'One replica of each key',
  method: 'The policy asks for one replica, and most commands go to the low keys.',
  minutes: 26,
  settledFrom: 12,
  target: 1,
  policy: { copies: 1 },
  busiestMax: 1.6,
  onMinute(system, minute) {
    if (minute === 2) system.load(0.4, skewed(keys));
  },
});
