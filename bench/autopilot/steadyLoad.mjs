import { skewed } from './loadedSystem.mjs';
import { keys, stabilityExperiment } from './stability.mjs';

export const experiment = stabilityExperiment({
  title: 'A load that stays',
  method: 'A skewed load uses 45 % of all cores.',
  minutes: 90,
  settledFrom: 30,
  onMinute: (system) => system.load(0.45, skewed(keys)),
});
