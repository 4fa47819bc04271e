// node ledgerClient.mjs APP,... HOST...: stores rising numbers in each application, and prints the acknowledged ones.
import { request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

const [apps, ...hosts] = process.argv.slice(2);
const requestMsMax = 1_000;
const pauseMs = 150;
let last = 0;

function store(app, host, number) {
  const options = { host, method: 'POST', path: `/${number}`, headers: { host: `${app}.localhost` } };

  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(requestMsMax);
    const sent = request({ ...options, signal }, (response) => resolve(response.resume().statusCode === 200));
    sent.on('error', () => resolve(false)).end();
  });
}

async function write(app, host) {
  for (; ; await pause(pauseMs)) {
    const number = ++last;
    if (await store(app, host, number)) console.log(app, number);
  }
}

for (const app of apps.split(',')) for (const host of hosts) void write(app, host);
