import { RedisClient, requestOf } from '../shared/redisClient.mjs';
import { cheapCommands, fillingOf, keysOf, linearCommands } from './complexityCommands.mjs';
import { median } from './lab.mjs';

const [small, large] = [10_000, 1_000_000];
const ratioMax = 3;
/** A pipeline spreads the round trip and the sync over its commands, which would otherwise hide their work. */
const pipelineLength = 10;
const pipelines = 31;

/** Sends the lines in one pipeline. Returns the milliseconds, and the first error with its line if there is one. */
async function timed(client, lines) {
  const requests = lines.map((line) => requestOf(...line.split(' ')));
  const beginMs = performance.now();
  const errors = await Promise.all(requests.map((request) => client.errorOf(request)));
  const failed = errors.findIndex((error) => error !== undefined);

  return { ms: performance.now() - beginMs, error: errors[failed], line: lines[failed] };
}

async function msOf(client, lines) {
  const { ms, error, line } = await timed(client, lines);
  if (error !== undefined) throw new Error(`${line.slice(0, 60)}: ${error}`);
  return ms;
}

/** The median microseconds of a command at each size. The sizes take turns to go first. */
async function measure(client, linesOf) {
  const times = new Map([
    [small, []],
    [large, []],
  ]);
  for (let pipeline = 0; pipeline < pipelines; pipeline++) {
    for (const [size, samples] of pipeline % 2 === 0 ? times : [...times].reverse()) {
      const turns = Array.from({ length: pipelineLength }, (_, i) => pipeline * pipelineLength + i);
      const lines = turns.flatMap((turn) => linesOf(size, turn));
      samples.push((1_000 * (await msOf(client, lines))) / lines.length);
    }
  }
  return [...times.values()].map(median);
}

/** The elections in which any copy of any cell was a candidate. */
async function countElections(cluster) {
  const { peers } = await cluster.status();
  const pages = await Promise.all(peers.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()));
  return [...pages.join('\n').matchAll(/^\w+_elections\w*\{.*\} (\d+)$/gm)].reduce(
    (sum, [, count]) => sum + Number(count),
    0,
  );
}

async function run(lab) {
  const cluster = await lab.store('one cell');
  await cluster.holdLoops();

  const client = new RedisClient(await cluster.leaderAddress());
  await client.ready;
  for (const size of [small, large]) for (const line of fillingOf(size)) await msOf(client, [line]);

  const electionsBefore = await countElections(cluster);
  const rows = [];
  let worstRatio = 0;
  for (const { name, linesOf } of cheapCommands) {
    const [smallUs, largeUs] = await measure(client, linesOf);
    worstRatio = Math.max(worstRatio, largeUs / smallUs);
    rows.push([name, Math.round(smallUs), Math.round(largeUs), (largeUs / smallUs).toFixed(2), '']);
  }

  for (const { name, linesOf } of linearCommands) {
    await requireCollections(client, name);
    const smallMs = await msOf(client, linesOf(small, 0));
    const { ms, error = '' } = await timed(client, linesOf(large, 0));
    rows.push([name, Math.round(1_000 * smallMs), Math.round(1_000 * ms), 'linear in Redis', error.slice(0, 60)]);
    await untilWritable(client);
  }

  const elections = (await countElections(cluster)) - electionsBefore;
  client.close();
  return {
    method,
    columns: ['command', 'us at 10,000', 'us at 1,000,000', 'ratio', 'error'],
    rows,
    goals: goalsOf(worstRatio, elections),
  };
}

/** A command on a missing key would look fast. */
async function requireCollections(client, before) {
  for (const key of keysOf(large)) if (!(await client.has(key))) throw new Error(`${key} is missing before ${before}`);
}

/** The other members, or a checkpoint, may still be busy with the last command. */
async function untilWritable(client) {
  const deadlineMs = performance.now() + 120_000;
  while (performance.now() < deadlineMs && !(await client.increment('probe')))
    await new Promise((resolve) => setTimeout(resolve, 200));
}

function goalsOf(ratio, elections) {
  return [
    {
      what: 'constant and logarithmic commands: highest ratio of the time at a million elements to that at 10,000',
      figure: Number(ratio.toFixed(2)),
      goal: `at most ${ratioMax}`,
      isMet: ratio <= ratioMax,
    },
    {
      what: 'elections during all commands on a million elements',
      figure: elections,
      goal: '0',
      isMet: elections === 0,
    },
  ];
}

const method =
  `One client at the leader of one cell, which does not split. Medians of ${pipelines} pipelines of ${pipelineLength}. ` +
  'N is a random element, M the ninth after it, T counts the repetitions, E is beyond the last element, and H is half the size. ' +
  'Commands that are linear in Redis run once.';

export const measurement = { title: 'Commands on a million elements', leavesMuch: 9, run };
