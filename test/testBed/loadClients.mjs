// Writes through an application until standard input ends, and prints the outcome of each write.
// Usage: loadClients.mjs APP HOST..., with one client for each host.
import { Agent, request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

const [app, ...hosts] = process.argv.slice(2);
const endMs = 1_200_000;
const isPatient = process.env.IS_PATIENT !== undefined;
let isOver = false;
process.stdin.on('end', () => (isOver = true)).resume();

/** Each client has its session at one ingress. Like Socket.IO clients by default, it begins with long polling. */
async function chatWriter(host) {
  const { io } = await import('socket.io-client');
  const agent = new Agent({ lookup: (_name, _options, found) => found(null, [{ address: host, family: 4 }]) });
  const socket = io('http://chat.localhost', { agent, forceNew: true });
  return async (name) => (await socket.timeout(5_000).emitWithAck('message', name)) === 'hello "all"';
}

const shopForm = { path: '/', prefix: 'fruit=', status: 303, timeout: 10_000 };
/** The timeout is short, because it adds to the measured length of an outage. */
const noteForm = { path: '/notes', prefix: '', status: 200, timeout: isPatient ? 70_000 : 2_000 };

function formWriter(host) {
  const { path, prefix, status, timeout } = app === 'shop' ? shopForm : noteForm;

  return (name) =>
    new Promise((resolve, reject) => {
      const options = { host, path, method: 'POST', headers: { host: `${app}.localhost` }, timeout };
      const sent = request(options, (response) => {
        if (response.resume().statusCode === status) resolve(true);
        else reject(new Error(`status ${response.statusCode}`));
      });
      sent
        .on('error', reject)
        .on('timeout', () => sent.destroy())
        .end(prefix + name);
    });
}

/** The shop takes only letters. */
const letters = (number) => String(number).replaceAll(/\d/g, (digit) => 'abcdefghij'[digit]);

async function client(host, number) {
  const write = app === 'chat' ? await chatWriter(host) : formWriter(host);
  for (let i = 0; !isOver && performance.now() < endMs; i++, await pause(isPatient ? 150 : 40)) {
    const name = `${letters(number)}x${letters(process.pid)}x${letters(i)}`;
    const sentAtMs = Date.now();
    const problem = await write(name).then((isDone) => (isDone ? undefined : 'a wrong reply'), String);
    console.log(JSON.stringify({ number, name, sentAtMs, problem }));
  }
}

await Promise.all(hosts.map(client));
process.stdout.write('', () => process.exit());
