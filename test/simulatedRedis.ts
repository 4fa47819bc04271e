import { expect } from 'vitest';
import { encodeCommands, type RedisReply, ReplyReader, stringIn } from '../src/redis/resp/index.ts';
import type { SimulatedSystem } from '../src/simulator/simulatedSystem.ts';

/** A line is split at spaces, an array is taken as it is. */
type Request = string | readonly (string | number)[];

function plain(reply: RedisReply): unknown {
  if (reply.kind === 'list') return reply.items.map(plain);
  if (reply.kind === 'nil') return null;
  return reply.kind === 'integer' ? Number(reply.text) : reply.kind === 'error' ? `-${reply.text}` : stringIn(reply);
}

/** A Redis client of a simulated peer. Replies are plain values, and errors begin with a minus. */
export function simulatedRedis(system: SimulatedSystem, peer = 0) {
  const reader = new ReplyReader();
  const replies: unknown[] = [];
  const connection = system.universe.connect(system.hosts[peer]!, {
    data: (bytes) => {
      reader.add(bytes);
      for (let reply = reader.take(); reply !== undefined; reply = reader.take()) replies.push(plain(reply));
    },
    closed: () => {},
  });
  const send = (...requests: Request[]): void => {
    connection.send(
      encodeCommands(requests.map((one) => (typeof one === 'string' ? one.split(' ') : one.map(String)))),
    );
  };
  const take = (count: number): unknown[] => {
    system.universe.runFor(30_000, () => replies.length >= count);
    expect(replies.length).toBeGreaterThanOrEqual(count);
    return replies.splice(0, count);
  };
  const pipeline = (...requests: Request[]): unknown[] => {
    send(...requests);
    return take(requests.length);
  };
  return { send, take, pipeline, call: (request: Request): unknown => pipeline(request)[0] };
}
