import { LargeSystem } from '../../test/fixtures/rigs/largeSystem.ts';

const sizes = [
  { peers: 30, cellsPerPeer: 10, apps: 10 },
  { peers: 300, cellsPerPeer: 10, apps: 100 },
];
const [settleMs, idleMs] = [5_000, 10_000];
const ratioMax = 2;

function measure(size, seed) {
  const system = new LargeSystem(size, seed);
  const seconds = () => system.subject.nowMs / 1_000;
  const say = (text) =>
    console.error(
      `${size.peers} peers, ${seconds()} simulated seconds: ${text}; each peer knows ${system.cellsKnown} cells or more`,
    );
  system.form(say);
  const formed = seconds();
  system.subject.universe.runFor(settleMs);
  const idle = system.measureIdle(idleMs);
  say(`idle, ${JSON.stringify(idle)}`);
  const crashedAt = seconds();
  const hit = system.crash(size.peers / 10);
  system.heal();
  say('healed');
  return { ...size, cells: system.subject.cells, formed, ...idle, hit, healed: seconds() - crashedAt };
}

export const experiment = {
  title: '300 peers with 3,000 cells and 100 applications',
  run({ seed }) {
    const [small, large] = sizes.map((size) => measure(size, seed));
    const goal = (what, name) => {
      const figure = large[name] / small[name];
      return {
        what: `${what} per idle peer, at 300 peers / at 30`,
        figure,
        goal: `≤ ${ratioMax}`,
        isMet: figure <= ratioMax,
      };
    };
    const fields = ['peers', 'cells', 'apps', 'formed', 'frames', 'rows', 'hit', 'healed'];
    return {
      method: `Simulated, with three copies of each cell and two instances of each application. An operator gives each peer one range of keys, with its other copies on two random peers, and splits it into ten cells. Each peer reads the records of TLS every second; links are not encrypted. Idle rates are means over ${idleMs / 1_000} s. A message is one frame between two peers, and an answer without rows counts as one row. Then a tenth of the peers crash at once and for good: the leader of the records, and random others such that no cell loses its majority. The system has healed when each cell has three running members, each application its instances, and all views agree. Dead members are replaced after 6 s, not after the usual 60 s.`,
      columns: [
        ...['peers', 'cells', 'applications', 'formed after, s', 'messages per peer and second'],
        ...['rows read per peer and second', 'cells that lose a copy', 'healed after, s'],
      ],
      rows: [small, large].map((one) => fields.map((field) => one[field])),
      goals: [goal('messages', 'frames'), goal('rows read', 'rows')],
    };
  },
};
