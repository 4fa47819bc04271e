import { skewed } from './loadedSystem.mjs';
import { stabilityExperiment } from './stability.mjs';

const keys = 500;

function restart(subject, host, awayMs) {
  subject.kill(host);
  subject.after(awayMs, () => subject.start(host));
}

function restartBeforeElection(subject, host) {
  restart(subject, host, 2_000);
  const leads = (other) => subject.allLeaders().some(({ leader }) => leader.startsWith(`${other.name}#`));
  subject.after(3_200, () => {
    const leader = subject.hosts.find((other) => other !== host && leads(other));
    if (leader !== undefined) restart(subject, leader, 20_000);
  });
}

export const experiment = stabilityExperiment({
  title: 'Five replicas while peers come and go',
  method:
    'Cells have five replicas. A peer is away for 90 s. Three times a peer restarts and a leader is killed a second later. Then a sixth peer joins.',
  minutes: 11,
  target: 5,
  size: { keys },
  policy: { copies: 'auto', memberDeadMs: 600_000 },
  onMinute(system, minute) {
    const { subject } = system;
    if (minute === 0) system.load(0.1, skewed(keys, 1));
    if (minute === 3) restart(subject, subject.hosts[4], 90_000);
    if (minute >= 6 && minute < 9) restartBeforeElection(subject, subject.hosts[minute - 6]);
    if (minute === 9) subject.join();
  },
});
