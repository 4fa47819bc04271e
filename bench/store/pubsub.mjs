import { once } from 'node:events';
import { connect } from 'node:net';
import { RedisClient, requestOf } from '../shared/redisClient.mjs';
import { median } from './lab.mjs';

const subscribers = 1_000;
const rounds = 3;
const payload = 'm'.repeat(128);
const messageBytes = requestOf('message', 'news', payload).length;

async function subscribe(address, onBytes) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port) });
  socket.write(requestOf('SUBSCRIBE', 'news'));
  await once(socket, 'data');
  return socket.on('data', ({ length }) => onBytes(length));
}

/** Publishes one message at a time, each when all subscribers have the one before. */
async function measure(cluster, seconds) {
  let [missingBytes, onComplete] = [0, () => {}];
  const onBytes = (length) => {
    missingBytes -= length;
    if (missingBytes === 0) onComplete();
  };
  const { addresses } = cluster;
  const sockets = [];
  for (let i = 0; i < subscribers; i++) sockets.push(await subscribe(addresses[i % addresses.length], onBytes));
  const publisher = new RedisClient(addresses[0]);
  const [cpuBefore, beganMs] = [cluster.cpuSeconds(), performance.now()];
  let messages = 0;
  for (; performance.now() - beganMs < seconds * 1_000; messages++) {
    missingBytes = subscribers * messageBytes;
    const received = new Promise((resolve) => (onComplete = resolve));
    await Promise.all([publisher.ask(requestOf('PUBLISH', 'news', payload)), received]);
  }
  const cpuMs = (1_000 * (cluster.cpuSeconds() - cpuBefore)) / messages;
  publisher.close();
  for (const socket of sockets) socket.destroy();
  return { rate: messages / seconds, cpuMs };
}

async function run(lab) {
  const stores = [await lab.store('selfman'), await lab.store('one redis')];
  await measure(stores[0], lab.seconds);
  const seen = [];
  for (let round = 0; round < rounds; round++)
    seen.push([await measure(stores[0], lab.seconds), await measure(stores[1], lab.seconds)]);
  const figure = Number(median(seen.map(([ours, redis]) => ours.cpuMs / redis.cpuMs)).toFixed(2));
  return {
    method: `One client publishes 128 bytes to ${subscribers} subscribers, and waits until all have them. Ours are spread over three peers on loopback, whose CPU counts together. Redis is one server.`,
    columns: ['round', 'selfman messages/s', 'CPU ms/message', 'redis messages/s', 'CPU ms/message'],
    rows: seen.map((both, i) => [i + 1, ...both.flatMap(({ rate, cpuMs }) => [Math.round(rate), cpuMs.toFixed(2)])]),
    goals: [{ what: 'CPU of a message, times that of Redis', figure, goal: 'at most 1.5', isMet: figure <= 1.5 }],
  };
}

export const measurement = { title: 'Publishing to many subscribers', beside: ['redis'], hasOwnWorkload: true, run };
