import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { parsePreamble } from '../../network/protocol/index.ts';
import { readLine } from '../lineSocket.ts';
import { newPeerKey, PeerKey, targetsOf } from './peerKey.ts';

const key = newPeerKey();

async function listen(accept) {
  const server = createServer((socket) => accept(socket.on('error', () => undefined)));
  onTestFinished(() => server.close());

  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

/** A peer that notes for each connection whether it is admitted after its proof. */
async function startAcceptor(value, advertised = 'example.org:7401') {
  const peerKey = new PeerKey(value);
  const admitted = [];

  const port = await listen(async (socket) => {
    await peerKey.check(socket, parsePreamble(await readLine(socket, 1_024, 60_000)), advertised);
    admitted.push(peerKey.admits(socket));
  });
  return { port, admitted };
}

async function prove(peerKey, port, address = `127.0.0.1:${port}`) {
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  onTestFinished(() => socket.destroy());

  await once(socket, 'connect');
  return peerKey.prove(socket, targetsOf(address, socket));
}

test('two peers with the key admit each other, under any name of the port', async () => {
  const { port, admitted } = await startAcceptor(key);

  expect(await prove(new PeerKey(key), port, `localhost:${port}`)).toBe('127.0.0.1');
  await expect.poll(() => admitted).toEqual([true]);
});

test('a peer behind a forwarded port is reached by its advertised address', async () => {
  const { port } = await startAcceptor(key);
  const forwarded = await listen((near) => near.pipe(connect(port, '127.0.0.1')).pipe(near));

  expect(await prove(new PeerKey(key), forwarded, 'example.org:7401')).toBe('127.0.0.1');
});

test('KEY-1: a dialler with another key is not admitted, and learns why', async () => {
  const { port, admitted } = await startAcceptor(key);
  const stranger = new PeerKey(newPeerKey());

  await expect(prove(stranger, port)).rejects.toThrow('belongs to another system');
  expect(stranger.obstacle).toContain(`127.0.0.1:${port} does not admit this peer`);
  expect(admitted).toEqual([false]);
});

test('KEY-1: a listener that returns the proof of the dialler is not taken for a peer', async () => {
  const port = await listen((socket) =>
    socket.on('data', (line) => socket.write(String(line).includes('proof') ? '00\n' : line)),
  );

  await expect(prove(new PeerKey(key), port)).rejects.toThrow('belongs to another system');
});

test('KEY-2: a listener at the port of a stopped peer cannot pass a proof on', async () => {
  const { port, admitted } = await startAcceptor(key);
  const imposter = await listen((near) => near.pipe(connect(port, '127.0.0.1')).pipe(near));

  await expect(prove(new PeerKey(key), imposter)).rejects.toThrow('its own address is example.org:7401');
  expect(admitted).toEqual([false]);
});

test('KEY-2: nor can it change the target of the proof', async () => {
  const { port, admitted } = await startAcceptor(key);
  const imposter = await listen((near) => {
    const far = connect(port, '127.0.0.1');
    near.on('data', (line) => far.write(String(line).replaceAll(`:${imposter}`, `:${port}`)));
    far.pipe(near);
  });

  await expect(prove(new PeerKey(key), imposter)).rejects.toThrow('belongs to another system');
  expect(admitted).toEqual([false]);
});
