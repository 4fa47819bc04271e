// One address that overloads the application `shop` until its parent exits: heavyClient.mjs KIND PORT ADDRESS AMOUNT
import { Agent, get } from 'node:http';
import { connect } from 'node:net';

const [kind, port, localAddress, amountText] = process.argv.slice(2);
const amount = Number(amountText);
const target = { host: '127.0.0.1', port, localAddress };
const host = 'shop.localhost';
const floodConnectionsMax = 3_000;
const connectingMax = 50;
const dripMs = 5_000;

/** The start of each slow request, and the text that keeps it alive. */
const slowRequests = {
  headers: [`GET / HTTP/1.1\r\nHost: ${host}\r\n`, 'X-A: b\r\n'],
  bodies: [`POST / HTTP/1.1\r\nHost: ${host}\r\nContent-Length: 100000\r\n\r\nx`, 'x'],
  chunks: [`POST / HTTP/1.1\r\nHost: ${host}\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n`, '1\r\nx\r\n'],
  reads: [`GET /large HTTP/1.1\r\nHost: ${host}\r\n\r\n`, ''],
};

/** Sends `amount` requests a second, whatever their outcome. */
function flood() {
  const agent = new Agent({ keepAlive: true, maxSockets: floodConnectionsMax });
  const beganMs = performance.now();
  let sent = 0;

  setInterval(() => {
    for (const due = (amount * (performance.now() - beganMs)) / 1_000; sent < due; sent++)
      get({ ...target, agent, headers: { host } }, (response) => response.resume()).on('error', () => undefined);
  }, 2);
}

/** Opens a connection that never reads, and opens it again after it was closed. */
function hold() {
  const [start, drip] = slowRequests[kind];
  const socket = connect(target).pause();
  socket.write(start);

  const timer = setInterval(() => socket.write(drip), dripMs * (0.5 + Math.random()));
  socket.once('close', () => {
    clearInterval(timer);
    setTimeout(hold, dripMs);
  });

  return new Promise((resolve) => socket.once('connect', resolve).on('error', resolve));
}

process.on('disconnect', () => process.exit());

if (kind === 'flood') flood();
else
  for (let open = 0; open < amount; open += connectingMax)
    await Promise.all(Array.from({ length: connectingMax }, hold));

process.send('begun');
