import { skewed } from './loadedSystem.mjs';
import { among, keys, mixed, stabilityExperiment } from './stability.mjs';

const newest = (random, at) => among(keys + Math.floor(at / 10) - 99, 100)(random);

export const experiment = stabilityExperiment({
  title: 'Keys that are appended',
  method: 'Two thirds of the commands go to the hundred newest keys, and every tenth command adds a key.',
  minutes: 36,
  settledFrom: 15,
  onMinute(system, minute) {
    if (minute === 0) system.load(0.4, mixed(0.65, newest, skewed(keys, 1)));
  },
});
