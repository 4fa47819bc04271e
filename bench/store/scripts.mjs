import { cellNames, cells, noteOf } from './lab.mjs';

const callers = 64;

async function run(lab) {
  const job = (work, keys) => ({ work, callers, options: { keys } });
  await lab.warmUp(await lab.store('selfman'), 'limit');
  const [rows, goals] = [[], []];
  for (const [keys, goal] of [
    [64, 0.7],
    [1, 0.33],
  ]) {
    const [script, increment, redis] = await lab.inTurns(
      ['selfman', job('limit', keys)],
      ['selfman', job('count', keys)],
      ['one redis', job('limit', keys)],
    );
    const figure = Number(increment.ratio.toFixed(2));
    rows.push([keys, ...[script, increment, redis].flatMap(cells), noteOf(script, increment, redis)]);
    const what = `the script on ${keys === 1 ? 'one key' : `${keys} keys`}: share of the rate of INCR`;
    goals.push({ what, figure, goal: `at least ${goal}`, isMet: figure >= goal });
  }
  const columns = ['keys', ...['script', 'INCR', 'script in Redis'].flatMap(cellNames), 'generator'];
  const method = `${callers} callers run a rate limiter by EVALSHA: SET NX EX, INCRBY and PTTL. Redis is one server with appendfsync always, and has no replica.`;
  return { method, columns, rows, goals };
}

export const measurement = { title: 'Lua scripts', beside: ['redis'], run };
