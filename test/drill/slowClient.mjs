// Opens connections to the ingress of this machine, and never sends the bodies of their requests.
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

const connections = 2_000;

for (let i = 0; i < connections; i++) {
  connect(80, '127.0.0.1')
    .on('error', () => undefined)
    .resume()
    .write('POST /orders HTTP/1.1\r\nHost: shop.localhost\r\nContent-Length: 100\r\n\r\n');

  await pause(10);
}
