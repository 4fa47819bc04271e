import { setTimeout as delay } from 'node:timers/promises';
import { loop, openApp } from 'selfman/app';
import { connect } from 'selfman/client';
import { median } from '../store/lab.mjs';
import { urlFor, withPeers } from './withPeers.mjs';

const count = 100;
const instances = 3;
const rounds = 3;
const settleMs = 5_000;
const windowMs = 10_000;
const idle = loop('idle', { everyMs: 5_000, initial: 0, measure: () => 0, decide: () => 0, act: () => {} });

/** The peers' use of one core together, in percent. */
async function usageOf(peers) {
  await delay(settleMs);
  const before = peers.cpuSeconds();
  await delay(windowMs);
  return (100_000 * (peers.cpuSeconds() - before)) / windowMs;
}

async function usageWithLoops(peers) {
  const clients = await Promise.all(Array.from({ length: instances }, (_, i) => connect(urlFor(peers, i))));
  const apps = await Promise.all(clients.map(({ store }) => openApp(store)));
  for (const app of apps) for (let i = 0; i < count; i++) app.run(`idle-${i}`, idle);
  const usage = await usageOf(peers);
  for (const one of [...apps, ...clients]) await one.close();
  return usage;
}

const costOf = ([, before, withLoops, after]) => withLoops - (before + after) / 2;

async function measure(peers, machine) {
  const rows = [];
  let before = await usageOf(peers);
  for (let round = 1; round <= rounds; round++) {
    const withLoops = await usageWithLoops(peers);
    const after = await usageOf(peers);
    rows.push([round, before, withLoops, after]);
    before = after;
  }
  const figure = Number(median(rows.map(costOf)).toFixed(1));
  return {
    method: `${machine}\n\n${instances} instances run ${count} loops whose output does not change, and whose measurement does not use the store. CPU time of the three peers together, over ${windowMs / 1_000} s with the loops, less the mean of the windows without them before and after. Idle peers use less CPU with every minute after their start, so one window alone would be a biased baseline. The windows also vary by a few points, so a figure near zero, or below it, says only that the cost is smaller than that noise. What the loops cost is each instance's request for changes twice a second, and the renewal of its lease.`,
    columns: ['round', '% of a core before', 'with loops', 'after'],
    rows,
    goals: [{ what: `median cost of ${count} idle loops, % of a core`, figure, goal: 'below 2', isMet: figure < 2 }],
  };
}

export const experiment = { title: 'Idle loops of an application', run: () => withPeers(measure) };
