import type { AddressInfo, Server } from 'node:net';
import { formatAddress } from '../../../foundation/base/index.ts';
import { listenBacklog, tcpProbeMs } from './limits.ts';

/** TCP keep-alive detects websocket and event stream clients that have disappeared. */
export const tcpOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: tcpProbeMs } as const;

/** Starts listening, and returns the address. */
export function listen(server: Server, host: string, port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    server.on('error', reject);
    server.listen(port, host, listenBacklog, () =>
      resolve(formatAddress({ host, port: (server.address() as AddressInfo).port })),
    );
  });
}
