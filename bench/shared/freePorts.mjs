import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** Below the ports that the kernel gives to connections, so a port stays free while its peer restarts. */
const lowestPort = 10_000;
const highestPort = 29_000;
const attemptsMax = 100;

/** Returns a port on loopback such that all the ports at these distances above it are free. Two runs on one machine differ. */
export async function freePortsAt(distances) {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const first = randomInt(lowestPort, highestPort);
    const results = await Promise.all(distances.map((distance) => isFree(first + distance)));
    if (results.every(Boolean)) return first;
  }

  throw new Error(`No free ports were found between ${lowestPort} and ${highestPort}.`);
}

function isFree(port) {
  return new Promise((resolve) => {
    const probe = createServer();
    probe.once('error', () => resolve(false));
    probe.listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
  });
}
