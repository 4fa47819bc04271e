// Runs in a network namespace with only a loopback interface: starts a peer, publishes, and prints what STUN answers.
import { execFileSync, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const [data] = process.argv.slice(2);
const requests = 1_000;

execFileSync('ip', ['link', 'set', 'lo', 'up']);
const words = ['start', '--name', 'a', '--new', '--data', data, '--public-url', 'https://tv.example.org'];
const peer = fork(program, words, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
const socket = createSocket('udp4');
try {
  for await (const [{ kind }] of on(peer, 'message', { signal: AbortSignal.timeout(60_000) }))
    if (kind === 'ready') break;
  const printed = String(execFileSync(process.execPath, [program, 'tv', 'publish', '--test', '--data', data]));
  const { stunUrls } = await (await fetch('http://127.0.0.1:8080/.tv/test/stream.json')).json();
  const responses = [];
  socket.on('message', (response) => responses.push(response));
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const beganMs = performance.now();
  for (let i = 0; i < requests; i++) {
    socket.send(Buffer.concat([Buffer.from('000100002112a442', 'hex'), randomBytes(12)]), 8080, '127.0.0.1');
    if (i % 20 === 0) await pause(5);
  }
  await pause(500);
  const isPortMapped = responses.every((one) => (one.readUInt16BE(26) ^ 0x2112) === socket.address().port);
  const seconds = (performance.now() - beganMs) / 1_000;
  console.log(JSON.stringify({ printed, stunUrls, responses: responses.length, isPortMapped, seconds }));
} finally {
  socket.close();
  peer.kill();
}
