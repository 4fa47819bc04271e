import { setTimeout as delay } from 'node:timers/promises';
import { connect, must } from 'selfman/client';
import { urlFor, withPeers } from './withPeers.mjs';

const count = 100;
const phaseMs = 4_000;
const pauseMs = 100;

/** Writes until `isOver`. Returns the longest time between two acknowledged writes. */
async function keepWriting({ store }, id, outcomes, isOver) {
  let [lastMs, gapMs] = [performance.now(), 0];
  for (let i = 0; !isOver(); i++) {
    const result = await store.put(`log/${id}/${i}`, i);
    outcomes.set(`log/${id}/${i}`, result.ok ? 'acknowledged' : result.error.kind);
    if (result.ok) [lastMs, gapMs] = [performance.now(), Math.max(gapMs, performance.now() - lastMs)];
    await delay(pauseMs * 2 * Math.random());
  }
  return Math.max(gapMs, performance.now() - lastMs);
}

async function killOne(peers, role) {
  const leader = peers.addresses.indexOf(await peers.leaderAddress());
  const victim = role === 'leader' ? leader : (leader + 1) % peers.addresses.length;
  const clients = await Promise.all(Array.from({ length: count }, () => connect(urlFor(peers, victim))));
  const watch = must(await clients[0].store.watch({ prefix: 'log/' }));
  const [seen, outcomes] = [new Set(), new Map()];
  void (async () => {
    for await (const change of watch) seen.add(must(change).key);
  })();
  const endMs = performance.now() + 2 * phaseMs;
  const gaps = Promise.all(clients.map((one, id) => keepWriting(one, id, outcomes, () => performance.now() > endMs)));
  await delay(phaseMs);
  peers.processes.splice(victim, 1)[0].kill('SIGKILL');
  const gapMs = Math.round(Math.max(...(await gaps)));
  const stored = new Set();
  for await (const entry of clients[0].store.scan({ prefix: 'log/' })) stored.add(must(entry).key);
  await delay(1_000);
  await Promise.all(clients.map(({ close }) => close()));
  const keysWith = (outcome) => [...outcomes.keys()].filter((key) => outcomes.get(key) === outcome);
  const lost = keysWith('acknowledged').filter((key) => !stored.has(key));
  const unseen = [...stored].filter((key) => !seen.has(key));
  return [role, gapMs, keysWith('acknowledged').length, keysWith('unknown').length, lost.length, unseen.length];
}

async function run() {
  const rows = [];
  let setting;
  for (const role of ['leader', 'follower'])
    await withPeers(async (peers, machine) => {
      setting = machine;
      rows.push(await killOne(peers, role));
    });
  return {
    method: `${setting}\n\n${count} clients of one peer write about every ${pauseMs} ms, and one watches. That peer gets SIGKILL. The gap is the longest time between two acknowledged writes of any client.`,
    columns: ['their peer', 'gap ms', 'acknowledged', 'unknown', 'lost', 'not seen by the watch'],
    rows,
    goals: rows.flatMap(([role, gapMs, , , lost, unseen]) => [
      { what: `${role} killed: gap, ms`, figure: gapMs, goal: 'at most 2,000', isMet: gapMs <= 2_000 },
      { what: `${role} killed: writes lost or not seen`, figure: lost + unseen, goal: '0', isMet: lost + unseen === 0 },
    ]),
  };
}

export const experiment = { title: 'Failover of clients', run };
