import type { TestGateway } from './rigs/testGateway.ts';

/** Connects to a gateway. The function sends inline requests, and returns their replies with spaces for line ends. */
export function talkTo(gateway: TestGateway): (...lines: string[]) => string {
  const client = gateway.connect();
  return (...lines) => {
    client.send(lines.map((line) => `${line}\r\n`).join(''));
    return client.replies().replaceAll('\r\n', ' ').trim();
  };
}
