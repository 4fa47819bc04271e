import { execFileSync, fork } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DeployedApps, goal, pause } from './deployedApps.mjs';

const connections = 16;
const seconds = 5;
const rounds = 5;
const text = `${'answer '.repeat(47)}#`;
const code = `require('http').createServer((request, response) => response.end('${text}')).listen(process.env.PORT, '127.0.0.1', function () { process.send?.(this.address().port); });`;

/** Keeps one request in flight on each connection. Returns the number of responses. */
async function load(port) {
  let [answered, isOver] = [0, false];
  const sockets = Array.from({ length: connections }, () => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    const ask = () => socket.write('GET / HTTP/1.1\r\nhost: shop.localhost\r\n\r\n');
    socket.on('connect', ask).on('data', (chunk) => {
      if (chunk.at(-1) !== 0x23) return;
      answered++;
      if (!isOver) ask();
    });
    return socket;
  });
  await pause(seconds * 1_000);
  isOver = true;
  for (const socket of sockets) socket.destroy();
  return answered;
}

/** CPU time of the process that proxies requests. */
function cpuUsOf({ folder }) {
  const all = execFileSync('ps', ['-eo', 'pid,args'], { encoding: 'utf8' }).split('\n');
  const pid = all
    .find((line) => line.includes('runner/main.js') && line.includes(folder))
    .trim()
    .split(' ')[0];
  // The name of a program may have spaces.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10_000;
}

const median = (all) => [...all].sort((a, b) => a - b)[Math.floor(all.length / 2)];

export const experiment = {
  title: 'What a request costs on its way to an instance',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    await apps.deploy(code);
    const port = Number((await apps.ingress()).split(':')[1]);
    const [peer] = apps.system.peers;
    const folder = mkdtempSync(join(tmpdir(), 'selfman-bench-'));
    writeFileSync(join(folder, 'server.js'), code);
    const bare = fork(join(folder, 'server.js'), { env: { PORT: '0' } });
    const barePort = await new Promise((resolve) => bare.once('message', resolve));
    const rows = [];
    for (let i = 0; i < rounds; i++) {
      const direct = await load(barePort);
      const beforeUs = cpuUsOf(peer);
      const passed = await load(port);
      rows.push([direct / seconds, passed / seconds, passed / direct, (cpuUsOf(peer) - beforeUs) / passed]);
    }
    bare.kill();
    rmSync(folder, { recursive: true });
    await apps.stop();
    const cpuUs = median(rows.map((row) => row[3]));
    return {
      method: `${connections} connections ask again and again for ${text.length} bytes, in turn of a server alone and of an application, for ${seconds} s each. The processor time is that of the process that passes requests on.`,
      columns: ['requests/s, server alone', 'requests/s, application', 'ratio', 'µs of processor time for a request'],
      rows,
      goals: [goal('µs of processor time for a request', cpuUs, '≤ 120', cpuUs <= 120)],
    };
  },
};
