import { bytesOfText, fullRange } from '../../dist/foundation/base/index.js';
import { arc, keySetOf } from '../../dist/foundation/overlay/multicast/index.js';
import { groupCluster, heardIn } from './groupCluster.mjs';
import { holderIn } from './routedCluster.mjs';

const peers = 10_000;
const inRange = 500;
const keysInSet = 100;
const crashes = [1, 5];
const roundMs = 20_000;
const rounds = 4;
const mendMs = 30_000;
const payload = bytesOfText('hello, everybody');

/** Sends a message or a query, runs until it is complete, and sums the counts. */
function measured(cluster, name, keys, wanted, isQuery) {
  heardIn(cluster);
  const startMs = cluster.universe.nowMs;
  const from = cluster.random.pick(cluster.alive);
  let gathered;
  if (isQuery) {
    const done = (found) => {
      gathered = { ...found, ms: cluster.universe.nowMs - startMs };
    };
    from.ask.tell({ topic: 'bench', keys, payload, done });
  } else from.tell.tell({ topic: 'bench', keys, payload });
  cluster.universe.runFor(isQuery ? 40_000 : 1_000, () => gathered !== undefined);
  const heard = heardIn(cluster);
  return {
    name,
    wanted,
    ...heard,
    answers: gathered?.answers.length,
    missing: gathered?.missing.length,
    ms: gathered?.ms,
  };
}

function range(cluster) {
  const order = cluster.inOrder();
  const first = cluster.random.below(peers - inRange);
  return arc(order[first].self.id, order[first + inRange].self.id);
}

function someKeys(cluster) {
  const keys = Array.from({ length: keysInSet }, () => cluster.drawKey());
  const order = cluster.inOrder();
  const holders = new Set(keys.map((key) => holderIn(order, key)));
  return { keys: keySetOf(keys.map((key) => ({ from: key, to: `${key}\0` }))), wanted: holders.size };
}

/** Peers crash while the message is in flight: one share before it is sent, and the same share a millisecond later. */
function withCrashes(cluster, percent, isQuery) {
  const victims = Math.round((cluster.alive.length * percent) / 200);
  const crash = () => {
    for (let i = 0; i < victims; i++) cluster.random.pick(cluster.alive).host.crash();
  };
  crash();
  cluster.universe.after(1, crash);
  const name = `${isQuery ? 'question' : 'broadcast'}, ${percent}% crash`;
  const result = measured(cluster, name, [fullRange], undefined, isQuery);
  return { ...result, wanted: cluster.alive.length };
}

export const experiment = {
  title: 'Group communication',
  run: ({ seed }) => {
    const cluster = groupCluster({ seed, periods: { stabiliseMs: 5_000, pointersMs: roundMs } });
    cluster.grow(peers);
    cluster.universe.runFor(rounds * roundMs);
    const set = someKeys(cluster);
    const results = [
      measured(cluster, 'broadcast', [fullRange], peers, false),
      measured(cluster, `message for a range of ${inRange} peers`, range(cluster), inRange, false),
      measured(cluster, `message for ${keysInSet} keys`, set.keys, set.wanted, false),
      measured(cluster, 'question to all peers', [fullRange], peers, true),
      measured(cluster, `question to a range of ${inRange} peers`, range(cluster), inRange, true),
    ];
    for (const percent of crashes) {
      results.push(withCrashes(cluster, percent, false));
      cluster.universe.runFor(mendMs);
      results.push(withCrashes(cluster, percent, true));
      cluster.universe.runFor(mendMs);
    }
    return { ...described(results), plots: {} };
  },
};

function described(results) {
  const [broadcast] = results;
  const queries = results.filter(({ answers }) => answers !== undefined);
  const duplicates = results.reduce((sum, one) => sum + one.duplicates, 0);
  const all = queries.filter(({ reached, wanted, missing }) => reached >= wanted && missing === 0);
  return {
    method: `${peers.toLocaleString('en')} simulated peers have settled pointers of arity 4. Only messages of group communication count, on arrival,
including answers. Depth is the longest chain of messages from the sender. Half of the crashes happen just
before the message is sent, so pointers still lead to those peers. The other half happen a millisecond later,
while it is in flight. The ring then has ${mendMs / 1_000} s to heal. "Wanted" is the number of peers alive at the end. A
broadcast is not retried, so it misses the subtrees of dead peers. A question is routed around them, and
retried for unanswered keys.`,
    columns: ['what', 'wanted', 'reached', 'delivered twice', 'messages', 'depth', 'answers', 'ranges missing', 'ms'],
    rows: results.map(({ name, wanted, reached, duplicates: twice, messages, depth, answers, missing, ms }) => [
      name,
      wanted,
      reached,
      twice,
      messages,
      depth,
      answers ?? '',
      missing ?? '',
      ms ?? '',
    ]),
    goals: [
      {
        what: 'broadcast: messages',
        figure: broadcast.messages.toLocaleString('en'),
        goal: `N-1 = ${(peers - 1).toLocaleString('en')}`,
        isMet: broadcast.messages === peers - 1 && broadcast.reached === peers,
      },
      {
        what: 'broadcast: depth',
        figure: broadcast.depth,
        goal: `log2 N = ${Math.log2(peers).toFixed(1)}`,
        isMet: broadcast.depth <= Math.log2(peers),
      },
      { what: 'delivered twice, in all cases', figure: duplicates, goal: '0', isMet: duplicates === 0 },
      {
        what: 'questions that reached all live peers, crashes or not',
        figure: `${all.length} of ${queries.length}`,
        goal: 'all',
        isMet: all.length === queries.length,
      },
    ],
  };
}
