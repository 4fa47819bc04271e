import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Random } from '../../src/base/index.ts';
import { freePort, Processes, portOf, until } from './processes.ts';
import { families } from './randomRequests.ts';

const requestCount = 150;
const endOfReply = '$12\r\nend-of-reply\r\n';

let processes: Processes;
let server: ChildProcess;
let sockets: Socket[] = [];

async function open(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
  await once(socket, 'connect');
  return socket;
}

beforeAll(async () => {
  processes = await Processes.start(3);
  const port = await freePort();
  const options = ['--bind', '127.0.0.1', '--port', String(port), '--save', ''];
  server = spawn('redis-server', options, { stdio: 'ignore' });
  const theirs = await until('Redis itself', () => open(port).catch(() => undefined));
  sockets = [await open(Number(portOf(processes.peers[1]!.redis))), theirs];
});

afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  server?.kill();
  await processes?.stop();
});

test.each(Object.keys(families))('random requests about %s get the bytes that Redis sends', (name) => compare(name, 2));

test('WAIT counts the other member of a majority', async () => {
  expect(await reply(sockets[0]!, 'WAIT 2 0')).toBe(':1\r\n');
  expect(await reply(sockets[0]!, 'WAITAOF 1 2 0')).toBe('*2\r\n:1\r\n:1\r\n');
});

test('a cell begins between the keys', async () => {
  expect((await fetch(`http://${processes.peers[0]!.http}/split?key=m`, { method: 'POST' })).status).toBe(200);
});

test.each(Object.keys(families))('so do those about %s in several cells, with protocol 3', (name) => compare(name, 3));

/** The protocol is the seed too. */
async function compare(name: string, protocol: number): Promise<void> {
  const both = (line: string): Promise<string[]> => Promise.all(sockets.map((socket) => reply(socket, line)));
  await both(`HELLO ${protocol}\r\nFLUSHALL`);
  const next = families[name]!(new Random(protocol));
  for (let i = 0; i < requestCount; i++) {
    const line = next();
    const [ours, theirs] = await both(line);
    expect(ours, line.slice(0, 200)).toBe(theirs);
  }
}

async function reply(socket: Socket, line: string): Promise<string> {
  socket.write(`${line}\r\nECHO end-of-reply\r\n`);
  let text = '';
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    text += chunk;
    if (text.endsWith(endOfReply)) break;
  }
  return text.slice(0, -endOfReply.length);
}
