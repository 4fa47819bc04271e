/** Tries some ways out at its start, and prints what it has reached. `FAULT` breaks a page. */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:http';
import { connect } from 'node:net';

const { TARGETS = '', PORT, REDIS_URL, APP_NAME, FAULT } = process.env;

function reaches(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1_500 }, () => {
      socket.end(`${APP_NAME} was here\n`);
      resolve(true);
    });
    socket.on('timeout', () => socket.destroy(new Error('timeout'))).on('error', () => resolve(false));
  });
}

function sendsDatagram(host: string): Promise<boolean> {
  const socket = createSocket('udp4').unref();

  return new Promise((resolve) => socket.send('x', 53, host, (error) => resolve(error === null)));
}

const targets = TARGETS.split(' ').map((target) => new URL(`tcp://${target}`));
const store = new URL(REDIS_URL!);
const open = await Promise.all(targets.map(({ hostname, port }) => reaches(hostname, Number(port))));

console.log(
  `reached: ${
    targets
      .filter((_, i) => open[i])
      .map(({ host }) => host)
      .join(' ') || 'nothing'
  }`,
);
console.log(`datagram: ${await sendsDatagram(targets[0]!.hostname)}`);
console.log(`own store: ${await reaches(store.hostname, Number(store.port))}`);

if (process.argv[2] !== 'once')
  createServer(({ url }, response) => {
    const isBroken = FAULT === 'offline' ? !open[0] : FAULT === url;
    response.writeHead(isBroken && url !== '/' ? 500 : 200).end(`${FAULT}\n`);
  }).listen(Number(PORT));
