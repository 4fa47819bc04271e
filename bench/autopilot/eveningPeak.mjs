import { skewed } from './loadedSystem.mjs';
import { keys, stabilityExperiment } from './stability.mjs';

export const experiment = stabilityExperiment({
  title: 'A peak and its end',
  method:
    'A skewed load rises ever faster to 65 % of all cores, and falls back within ten minutes, as around a football match.',
  minutes: 50,
  settledFrom: 10,
  onMinute(system, minute) {
    const height = minute <= 40 ? 0.3 + 0.7 * (minute / 40) ** 2 : 1 - (minute - 40) / 15;
    system.load(0.08 + 0.57 * height, skewed(keys));
  },
});
