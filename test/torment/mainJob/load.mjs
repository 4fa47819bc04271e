// Writes through an application until standard input ends, then prints what was acknowledged: load.mjs chat|shop HOST...
import { Agent, request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { io } from 'socket.io-client';

const [app, ...hosts] = process.argv.slice(2);
const clients = 6;
let isOver = false;
process.stdin.on('end', () => (isOver = true)).resume();

/** Each client has its session at one ingress. Like Socket.IO clients by default, it begins with long polling. */
function chatWriter(host) {
  const agent = new Agent({ lookup: (_name, _options, found) => found(null, [{ address: host, family: 4 }]) });
  const socket = io('http://chat.localhost:8080', { agent, forceNew: true });
  return async (name) => (await socket.timeout(5_000).emitWithAck('message', name)) === 'hello "all"';
}

function shopWriter(host) {
  return (name) =>
    new Promise((resolve, reject) => {
      const options = { host, port: 8080, method: 'POST', headers: { host: 'shop.localhost' }, timeout: 10_000 };
      const sent = request(options, (response) => resolve(response.resume().statusCode === 303));
      sent
        .on('error', reject)
        .on('timeout', () => sent.destroy())
        .end(`fruit=${name}`);
    });
}

/** The shop takes only letters. */
const letters = (number) => String(number).replaceAll(/\d/g, (digit) => 'abcdefghij'[digit]);

async function client(number) {
  const write = (app === 'chat' ? chatWriter : shopWriter)(hosts[number % hosts.length]);
  for (let i = 0; !isOver; i++, await pause(40)) {
    const name = `${letters(number)}x${letters(i)}`;
    if (await write(name).catch(() => false)) console.log(name);
  }
}

await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
process.stdout.write('', () => process.exit());
