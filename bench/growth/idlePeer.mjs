import { readdirSync, readFileSync } from 'node:fs';
import { pause, RealSystem } from '../shared/realSystem.mjs';
import { machineOf } from '../store/lab.mjs';

const [restSeconds, seconds] = [120, 30];
const [megabytesMax, percentMax] = [100, 1];

/** Nanoseconds of CPU that all threads of a peer have used. */
function cpuNsOf({ process: { pid } }) {
  const ofThread = (id) => Number(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8').split(' ')[0]);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, id) => sum + ofThread(id), 0);
}

function megabytesOf({ process: { pid } }, field) {
  const [, kibibytes] = new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return (Number(kibibytes) * 1_024) / 1e6;
}

export const experiment = {
  title: 'An idle peer',
  async run() {
    const system = new RealSystem();
    for (let i = 0; i < 3; i++) await system.add();
    await system.untilCells('three members', ({ members }) => members.length === 3, 60_000);
    await pause(restSeconds * 1_000);
    const before = system.peers.map(cpuNsOf);
    await pause(seconds * 1_000);
    const rows = system.peers.map((peer, at) => [
      ...[peer.name, megabytesOf(peer, 'VmRSS'), megabytesOf(peer, 'RssFile')],
      (cpuNsOf(peer) - before[at]) / seconds / 1e7,
    ]);
    await system.stop();
    const goal = (what, column, most) => {
      const figure = Math.max(...rows.map((row) => row[column]));
      return { what, figure, goal: `≤ ${most}`, isMet: figure <= most };
    };
    return {
      method: `${machineOf('.')}\n\nThree peers without TLS and applications have answered some HTTP requests, and rest for ${restSeconds} s. CPU time is that of the next ${seconds} s. Mapped files, mostly Node itself, are shared with other processes.`,
      columns: ['peer', 'resident MB', 'of which mapped files', '% of a core'],
      rows,
      goals: [goal('resident MB', 1, megabytesMax), goal('% of a core', 3, percentMax)],
    };
  },
};
