import { connect } from 'node:net';
import { Random } from '../../src/foundation/base/index.ts';

interface Noise {
  readonly host: string;
  readonly ports: readonly number[];
  readonly durationMs: number;
  readonly seed: number;
}

const connectionsAtOnce = 12;
const chunkBytesMax = 16 * 1_024;
/** The first bytes of each port's protocol, so that some of the noise gets past the first byte. */
const beginnings = ['\x16\x03\x01', '*3\r\n$3\r\n', 'GET / HTTP/1.1\r\n', 'AUTH ', '$99999999\r\n', '', ''];

/** Sends random bytes to ports of one peer for some time, over a few connections at a time. Returns how many there were. */
export async function sendNoise({ host, ports, durationMs, seed }: Noise): Promise<number> {
  const random = new Random(seed);
  const endMs = performance.now() + durationMs;
  let sent = 0;
  const visit = (): Promise<void> =>
    new Promise((resolve) => {
      const socket = connect({ host, port: random.pick(ports) });
      socket.setTimeout(1_000, () => socket.destroy());
      socket.on('error', () => undefined);
      socket.on('close', () => resolve());
      socket.on('connect', () => {
        sent++;
        socket.write(random.pick(beginnings), 'latin1');
        const chunks = random.below(20);
        for (let i = 0; i < chunks; i++) {
          const bytes = new Uint8Array(random.below(chunkBytesMax));
          for (let at = 0; at < bytes.length; at++) bytes[at] = random.below(256);
          socket.write(bytes);
        }
        setTimeout(() => socket.destroy(), random.below(300));
      });
      socket.resume();
    });
  const go = async (): Promise<void> => {
    while (performance.now() < endMs) await visit();
  };
  await Promise.all(Array.from({ length: connectionsAtOnce }, go));
  return sent;
}
