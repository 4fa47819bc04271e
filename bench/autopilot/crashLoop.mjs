import { skewed } from './loadedSystem.mjs';
import { among, keys, mixed, stabilityExperiment } from './stability.mjs';

function crashForever(subject, host) {
  subject.kill(host);
  subject.after(10_000, () => subject.start(host));
  subject.after(110_000, () => crashForever(subject, host));
}

export const experiment = stabilityExperiment({
  title: 'A peer in a crash loop',
  method:
    'One peer is killed every 110 s and starts 10 s later. From the third minute on half of the commands go to 200 keys.',
  minutes: 30,
  settledFrom: 12,
  onMinute(system, minute) {
    if (minute === 0) {
      system.load(0.45, skewed(keys, 1));
      crashForever(system.subject, system.subject.hosts[4]);
    }
    if (minute === 3) system.load(0.45, mixed(0.5, among(2_100, 200), skewed(keys, 1)));
  },
});
