import { skewed } from './loadedSystem.mjs';
import { among, keys, mixed, stabilityExperiment } from './stability.mjs';

export const experiment = stabilityExperiment({
  title: 'A hot spot that moves',
  method: 'Half of the commands go to 200 keys, which are other ones every five minutes.',
  minutes: 36,
  settledFrom: 12,
  onMinute(system, minute) {
    if (minute % 5 === 0) system.load(0.45, mixed(0.5, among((minute * 613) % (keys - 300), 200), skewed(keys, 1)));
  },
});
