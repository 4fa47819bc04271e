import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { checkHost, lastLiveInstance } from '../../../../../test/fixtures/rigs/checkHost.ts';
import { certificate } from '../../../../../test/fixtures/rigs/ingressRig.ts';
import { runContainerChecks } from './containerChecks.ts';

/** Returns `ready`, or why a container that listens does not start. Its check fails with `problem`. */
async function outcomeOf(problem: string, check = {}, changes = {}): Promise<string> {
  const container = {
    settings: { check, image: { ports: [80] } },
    config: { Healthcheck: { Test: ['CMD', 'curl'] } },
    readPorts: async () => [80],
    expand: String,
    test: async () => problem,
  };
  const group = { hasEnded: false };
  const request = { group, host: checkHost({ startTimeoutMs: 0, ...changes }), startMsMax: 0 };

  const outcome = await new Promise<string>((resolve) =>
    runContainerChecks(container, request, (isReady) => isReady && resolve('ready')).then(resolve),
  );
  group.hasEnded = true;
  return outcome;
}

test.each([
  'exit code 1, /bin/sh: curl: not found',
  'exit code 1, bash: line 1: wget: command not found',
  'exit code 127',
  'exit code 255, exec failed: exec: "curl": executable file not found in $PATH',
])('a check that cannot run is left out, unless the file names it: %s', async (problem) => {
  expect(await outcomeOf(problem)).toBe('ready');
  expect(await outcomeOf(problem, { test: ['CMD', 'curl'] }, lastLiveInstance)).toMatch(/set start_timeout$/);
});

test('the failing check of an image stops a new release, but not the last instance of a live one', async () => {
  const problem = 'exit code 1, wget: server returned error: HTTP/1.1 404 Not Found';

  expect(await outcomeOf(problem)).toContain('healthcheck: { disable: true }');
  expect(await outcomeOf(problem, {}, lastLiveInstance)).toBe('ready');
});

const hello: RequestListener = (_request, response) => response.end('hello');
const https = (listener = hello) =>
  createHttpsServer({ key: certificate.key, cert: certificate.certificate }, listener);

/** Answers plain HTTP with 400, as Go and nginx do. */
function refusingPlain(inner: Server): Server {
  return createTcpServer((socket) =>
    socket
      .on('error', () => undefined)
      .once('readable', () => {
        const first = socket.read();
        if (first?.[0] !== 0x16) return socket.end('HTTP/1.0 400 Bad Request\r\n\r\n');

        socket.unshift(first);
        return inner.emit('connection', socket);
      }),
  );
}

/** Runs the checks of a container with this server until their first result. */
async function firstResultOf(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const group = { hasEnded: false };
  onTestFinished(() => {
    group.hasEnded = true;
    server.close();
  });

  let speaksHttp = false;
  const container = {
    settings: { port },
    config: {},
    servesRequests: true,
    readPorts: async () => [port],
    connect: async () => connect(port, '127.0.0.1'),
    onHttpResponse: () => (speaksHttp = true),
  };
  const request = { app: 'shop', path: '/', group, host: checkHost(), startMsMax: 10_000 };

  const problem = await new Promise((resolve) =>
    runContainerChecks(container, request, (_isReady, one) => resolve(one)),
  );
  return { problem, speaksHttp, open: async () => request.host.tls.secure(await container.connect()) };
}

test.each([
  ['closes a plain connection', () => https(), false],
  ['answers plain HTTP with 400', () => refusingPlain(https()), false],
  ['speaks plain HTTP', () => createServer(hello), true],
  [
    'answers 400 for a reason of its own',
    () => createServer((_, response) => response.writeHead(400).end('hello')),
    true,
  ],
])('a container that %s is ready, and gets its requests', async (_name, server, isPlain) => {
  const { problem, speaksHttp, open } = await firstResultOf(server());
  const socket = await open();
  socket.write('GET / HTTP/1.0\r\n\r\n');

  expect([problem, speaksHttp]).toEqual(['', isPlain]);
  expect(await text(socket)).toMatch(/hello$/);
});

test('the status over HTTPS counts, and not the 400 for plain HTTP', async () => {
  const { problem } = await firstResultOf(refusingPlain(https((_request, response) => response.writeHead(500).end())));

  expect(problem).toBe('it answers / with status 500');
});
