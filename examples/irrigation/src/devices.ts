/** Simulated sensors and valves. Real ones would each connect like this, from wherever they are. */
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from 'selfman/client';
import { Field, zones } from './field.ts';

const everyMs = 1_000;
const readingMs = 15_000;
/** A valve that gets no orders for this long closes by itself. */
const aloneMsMax = 60_000;

const { store, phase } = await connect(process.env.REDIS_URL);
const field = new Field();
const orders = new Map<string, { readonly isOpen: boolean; readonly atMs: number }>();

function isOpen(zone: string): boolean {
  const order = orders.get(zone);
  return order?.isOpen === true && Date.now() - order.atMs < aloneMsMax;
}

async function exchange(name: string): Promise<void> {
  await store.put(`sensor/${name}`, field.read(name, Math.random()), { expiresAfterMs: readingMs });
  const valve = await store.get(`valve/${name}`);
  if (valve.ok) orders.set(name, { isOpen: valve.value?.value === 'open', atMs: Date.now() });
}

for (;;) {
  field.advance(everyMs / 60_000, isOpen);
  // Old readings are of no use to a loop, so none are kept for later.
  if (phase.current === 'solid') await Promise.all([...zones, 'tank'].map(exchange));
  await delay(everyMs);
}
