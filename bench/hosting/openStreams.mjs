import { connect } from 'node:net';
import { DeployedApps, goal, pause } from './deployedApps.mjs';

const each = 100;
const closedMsMax = 120_000;
/** A server with an event stream and a websocket, which both stay open. */
const server = (text) => `require('http').createServer((request, response) => {
  if (request.url === '/events') response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: ${text}\\n\\n');
  else response.end('${text}');
}).on('upgrade', (request, socket) => socket.on('error', () => socket.destroy()).write(
  'HTTP/1.1 101 Switching Protocols\\r\\nupgrade: websocket\\r\\nconnection: upgrade\\r\\n\\r\\n',
)).listen(process.env.PORT, process.env.HOST);`;

/** Opens a connection. `closed` resolves with the time at which it was closed. */
async function open(port, path, headers) {
  const socket = connect({ port, host: '127.0.0.1' });
  const closed = new Promise((resolve) => socket.on('close', () => resolve(performance.now())));
  socket.on('error', () => undefined);
  socket.write([`GET ${path} HTTP/1.1`, 'host: shop.localhost', ...headers, '', ''].join('\r\n'));
  await new Promise((resolve) => socket.once('data', resolve));
  return { closed };
}

/** Maximum number of connections that were closed within a second. */
const mostIn = (times) => Math.max(...times.map((at) => times.filter((one) => one >= at && one < at + 1_000).length));

export const experiment = {
  title: 'Websockets and event streams while a release is replaced',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    await apps.deploy(server('v1'));
    const port = Number((await apps.ingress()).split(':')[1]);
    const upgrade = ['connection: upgrade', 'upgrade: websocket', 'sec-websocket-version: 13', 'sec-websocket-key: x'];
    const kinds = [
      ['/events', []],
      ['/', upgrade],
    ];
    const connections = [];
    for (const [path, headers] of kinds)
      for (let i = 0; i < each; i++) connections.push(await open(port, path, headers));
    await apps.deploy(server('v2'));
    const all = Promise.all(connections.map(({ closed }) => closed));
    const times = (await Promise.race([all, pause(closedMsMax).then(() => [])])).sort((a, b) => a - b);
    await apps.stop();
    const [spread, most] = [(times.at(-1) - times[0]) / 1_000, mostIn(times)];
    return {
      method: `${each} connections of each kind are open when the new release is deployed. Their clients would come back when they are closed.`,
      columns: ['closed', 'seconds between the first and the last', 'most closed within a second'],
      rows: [[times.length, spread, most]],
      goals: [goal('seconds over which they are closed', spread, '≥ 30', times.length === 2 * each && spread >= 30)],
    };
  },
};
