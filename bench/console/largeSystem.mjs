import { RedisClient, requestOf } from '../shared/redisClient.mjs';

const keysPerWrite = 500;

const keyAt = (i) => `user:${String(i).padStart(7, '0')}`;

/** Writes this many keys to an empty system, and splits it into this many cells. All loops are held, so no cells merge. */
export async function fillSystem({ http, redis }, cells, keys) {
  const post = async (path) => {
    for (let tries = 0; tries < 100; tries++) {
      // A busy peer may close an idle connection just when it is used again.
      const response = await fetch(`http://${http}${path}`, { method: 'POST' }).catch(() => undefined);
      await response?.text();
      if (response?.ok) return;
      await new Promise((done) => setTimeout(done, 200));
    }
    throw new Error(`POST ${path} keeps failing`);
  };
  await post('/hold');
  await writeKeys(redis, keys);
  const keysPerCell = Math.ceil(keys / cells);
  // Halving lets many cells split at once.
  for (let step = 2 ** Math.ceil(Math.log2(cells)); step > 1; step /= 2) {
    const borders = [];
    for (let cell = step / 2; cell < cells; cell += step) borders.push(keyAt(cell * keysPerCell));
    while (borders.length > 0) await Promise.all(borders.splice(0, 32).map((key) => post(`/split?key=${key}`)));
  }
}

async function writeKeys(redis, keys) {
  const client = new RedisClient(redis);
  for (let first = 0; first < keys; first += keysPerWrite) {
    const pairs = Array.from({ length: Math.min(keysPerWrite, keys - first) }, (_, i) => [keyAt(first + i), 'value']);
    if (!(await client.ask(requestOf('MSET', ...pairs.flat())))) throw new Error(client.lastReply);
  }
  await client.ask(requestOf('SET', 'zone:last', 'value'));
  client.close();
}
