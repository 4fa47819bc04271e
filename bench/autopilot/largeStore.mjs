import { fork } from 'node:child_process';
import { Redis } from 'ioredis';
import { Patient } from '../growth/patient.mjs';
import { pause, RealSystem } from '../shared/realSystem.mjs';
import { keyOf } from '../store/works.mjs';
import { SystemTrace } from './systemTrace.mjs';

const valueBytes = 1_000;
const clients = 8;
const steadyMs = 60_000;
const spreadMsMax = 1_200_000;
const healMsMax = 180_000;
const readAtOnce = 1_000;

/** Puts all keys, through all peers. */
async function fill(system, keys) {
  const generator = fork(new URL('../store/generator.mjs', import.meta.url));
  const done = new Promise((resolve, reject) => {
    generator.once('message', resolve);
    generator.once('exit', (code) => reject(new Error(`the generator ended with ${code}`)));
  });
  const addresses = system.peers.map(({ redis }) => redis);
  const job = { store: 'selfman', addresses, work: 'fill', options: { keys, valueBytes }, callers: 64 };
  generator.send({ ...job, durationMs: spreadMsMax });
  await done;
  generator.removeAllListeners('exit');
  generator.kill();
}

/** Counts the filled keys that are missing or incomplete. */
async function countMissing({ peers: [{ redis }] }, keys) {
  const [host, port] = redis.split(':');
  const client = new Redis({ host, port: Number(port) });
  const value = 'v'.repeat(valueBytes);
  let missing = 0;
  for (let from = 0; from < keys; from += readAtOnce) {
    const pipeline = client.pipeline();
    for (let i = from; i < from + readAtOnce; i++) pipeline.get(keyOf(i));
    for (const [, found] of await pipeline.exec()) if (found !== value) missing++;
  }
  client.disconnect();
  return missing;
}

function p99Of(patients) {
  const taken = patients.flatMap((patient) => patient.taken).sort((a, b) => a - b);
  return taken[Math.floor(taken.length * 0.99)];
}

/** Returns the clients' measurements during `act`. */
async function during(patients, act) {
  for (const patient of patients) patient.begin();
  const seconds = await act();
  return { seconds, p99Ms: p99Of(patients), errors: patients.reduce((sum, { errors }) => sum + errors, 0) };
}

async function grow(system, patients) {
  const held = await during(patients, async () => {
    await system.ask('/hold', 'POST');
    for (let i = 0; i < 2; i++) await system.add();
    await pause(steadyMs);
    return steadyMs / 1_000;
  });
  const spread = await during(patients, async () => {
    await system.ask('/resume', 'POST');
    const isSpread = ({ members, survivesFailuresNow }) => members.length === 5 && survivesFailuresNow === 2;
    return system.untilCells('five copies of each cell', isSpread, spreadMsMax);
  });
  return { held, spread };
}

function lose(system, patients) {
  return during(patients, async () => {
    const lost = system.peers.filter(({ name }) => name === 'b' || name === 'd');
    await Promise.all(lost.map((peer) => system.lose(peer)));
    const isHealed = ({ members, survivesFailuresNow }) => members.length === 3 && survivesFailuresNow === 1;
    return system.untilCells('three members of each cell', isHealed, spreadMsMax);
  });
}

/** Returns the output of `selfman why` for each cell and peer. */
async function answersOf(system) {
  const subjects = [...(await system.cells()).map(({ cell }) => cell), 'a', 'b', 'c', 'd', 'e'];
  const answers = [];
  for (const subject of subjects)
    answers.push(...(await system.ask(`/decisions?limit=100&subject=${encodeURIComponent(subject)}`)));
  return answers;
}

/** Runs the whole experiment and returns its measurements. */
async function growLargeStore(keys) {
  const system = new RealSystem();
  try {
    for (let i = 0; i < 3; i++) await system.add();
    const trace = new SystemTrace(system);
    await fill(system, keys);
    const place = (index) => (n) => `${keyOf((n * 7_919 + index * 104_729) % keys)}/${index}`;
    const patients = Array.from({ length: clients }, (_, index) => new Patient(system, index, place(index)));
    const { held, spread } = await grow(system, patients);
    const healed = await lose(system, patients);
    await Promise.all(patients.map((patient) => patient.end()));
    let missing = await countMissing(system, keys);
    for (const patient of patients) missing += await patient.countLost();
    await trace.end();
    const answers = await answersOf(system);
    return { held, spread, healed, missing, answers: answers.length, differences: trace.differences(answers) };
  } finally {
    await system.stop();
  }
}

export const experiment = {
  title: 'A store of 2 GB grows from three to five peers, and loses two',
  async run() {
    const { held, spread, healed, missing, answers, differences } = await growLargeStore(2_000_000);
    const row = (what, { seconds, p99Ms, errors }) => [what, seconds, p99Ms, errors];
    const ratio = spread.p99Ms / held.p99Ms;
    const errors = held.errors + spread.errors + healed.errors;
    const goal = (what, figure, limit) => ({ what, figure, goal: `≤ ${limit}`, isMet: figure <= limit });
    return {
      method: `Real processes on one machine. ${keys.toLocaleString('en')} values of ${valueBytes.toLocaleString('en')} bytes; two peers join while the loops are held for ${steadyMs / 1_000} s, and then they are on. Two of five peers are killed at once and their folders removed. ${clients} clients put and get all the time and try again what fails. No command but the one that lets the loops go on.`,
      columns: ['phase', 'seconds', 'p99 of clients, ms', 'errors of clients'],
      rows: [row('loops held', held), row('copies spread', spread), row('two peers lost', healed)],
      goals: [
        goal('p99 while copies spread / with the loops held', ratio, 2),
        goal('errors that clients saw', errors, 0),
        goal('seconds until each cell has three members again', healed.seconds, healMsMax / 1_000),
        goal('missing keys', missing, 0),
        goal(`answers of why, of ${answers}, that differ from what happened`, differences.length, 0),
      ],
    };
  },
};
