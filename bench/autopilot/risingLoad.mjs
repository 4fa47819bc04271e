import { skewed } from './loadedSystem.mjs';
import { keys, stabilityExperiment } from './stability.mjs';

export const experiment = stabilityExperiment({
  title: 'A load that rises',
  method: 'A skewed load rises from 8 % to 58 % of all cores within half an hour.',
  minutes: 45,
  settledFrom: 33,
  onMinute: (system, minute) => system.load(0.08 + 0.5 * Math.min(1, minute / 30), skewed(keys)),
});
