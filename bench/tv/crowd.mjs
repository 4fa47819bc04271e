import { SimulatedAudience } from '../../dist/simulator/video/simulatedAudience.js';
import { Universe } from '../../dist/world/simulated/index.js';
import { joinAtHome, linesNote } from './accessLines.mjs';

const viewers = 10_000;
const flashShare = 0.2;
const churnPerMinute = 0.05;
const cutShare = 0.1;
/** In seconds of simulated time. */
const times = { arrived: 40, window: 60, flash: 70, flashEnd: 80, cut: 130, cutEnd: 160, end: 240 };
const stepSeconds = 10;

const sum = (items, of) => items.reduce((total, one) => total + of(one), 0);
const percent = (share) => Number((100 * share).toFixed(2));

function schedule(audience) {
  const { universe } = audience;
  const { random } = universe;
  const joinBetween = (from, to) =>
    universe.after(1_000 * (from + random.fraction() * (to - from)), () => joinAtHome(audience));
  for (let i = 0; i < viewers * (1 - flashShare); i++) joinBetween(0, times.arrived);
  for (let i = 0; i < viewers * flashShare; i++) joinBetween(times.flash, times.flashEnd);
  const churn = () => {
    const { watching } = audience;
    audience.leave(random.pick(watching), random.chance(0.5));
    joinAtHome(audience);
    universe.after(60_000 / (churnPerMinute * watching.length), churn);
  };
  universe.after(1_000 * times.arrived, churn);
  const setSides = (share) => {
    for (const { host } of audience.watchers) host.side = random.chance(share) ? 1 : 0;
  };
  universe.after(1_000 * times.cut, () => setSides(cutShare));
  universe.after(1_000 * times.cutEnd, () => setSides(0));
}

function run({ seed }) {
  const audience = new SimulatedAudience(new Universe({ seed }));
  schedule(audience);
  const totals = [{ seconds: 0, origin: 0, played: 0 }];
  const rows = [];
  for (let seconds = stepSeconds; seconds <= times.end; seconds += stepSeconds) {
    audience.universe.run(1_000 * seconds);
    const now = {
      seconds,
      origin: audience.peers.sent.bytes,
      played: sum(audience.watchers, (one) => one.playedBytes),
    };
    const before = totals.at(-1);
    totals.push(now);
    rows.push([
      seconds,
      audience.watching.length,
      percent((now.origin - before.origin) / (now.played - before.played)),
    ]);
    console.error(rows.at(-1).join(' '));
  }
  const savedSince = (seconds) => {
    const [from, to] = [totals[seconds / stepSeconds], totals.at(-1)];
    return percent(1 - (to.origin - from.origin) / (to.played - from.played));
  };
  const isSmooth = (one) => (one.finalStallMs ?? one.playback.longestStallMs) <= 2_000;
  const smooth = percent(audience.watchers.filter(isSmooth).length / audience.watchers.length);
  const saved = savedSince(times.window);
  return {
    method:
      `Simulated: ${viewers.toLocaleString('en')} viewers, each alone behind a NAT, watch 664 kb/s. ${linesNote} ` +
      `${100 * (1 - flashShare)}% arrive in the first ${times.arrived} s, and the others between ${times.flash} and ${times.flashEnd} s. ` +
      `From ${times.arrived} s on, ${100 * churnPerMinute}% are replaced each minute, half of them by a silent crash. ` +
      `From ${times.cut} to ${times.cutEnd} s a random ${100 * cutShare}% cannot reach the other viewers. Origin bytes include all control messages. ` +
      `Counted from the start, with the first buffer of every viewer, ${savedSince(0)}% are saved.`,
    columns: ['until second', 'viewers', 'origin bytes, % of those played'],
    rows,
    goals: [
      {
        what: `origin bytes saved from second ${times.window} on, %`,
        figure: saved,
        goal: 'at least 95',
        isMet: saved >= 95,
      },
      { what: 'viewers that never stall longer than 2 s, %', figure: smooth, goal: 'at least 99', isMet: smooth >= 99 },
    ],
  };
}

export const experiment = { title: 'A large audience on real access lines', run };
