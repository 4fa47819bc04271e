import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { followRollout } from '../apps/rollout.ts';
import type { PeerFlags } from './httpClient.ts';
import { PatientReader } from './patientReader.ts';

type Reaction = (response: ServerResponse) => unknown;

const hangUp: Reaction = (response) => response.destroy();

/** A peer that reacts to each request in the next way, and hangs up after the last one. */
async function peerWith(...reactions: Reaction[]): Promise<PeerFlags> {
  const server = createServer((_request, response) => (reactions.shift() ?? hangUp)(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { http: `127.0.0.1:${(server.address() as AddressInfo).port}`, data: import.meta.dirname };
}

test('a rollout is followed to its outcome through a stall, a restart and a broken response', async () => {
  const rollout = { to: 1, phase: 'failing', reason: 'its preparation ended: exit code 1', isUnprepared: true };
  const flags = await peerWith(
    () => undefined,
    hangUp,
    (response) => response.writeHead(503).end(),
    (response) => response.write('[', () => response.destroy()),
    (response) => response.end(JSON.stringify([{ name: 'shop', instances: [], runs: [], rollout }])),
  );

  await expect(followRollout('shop', 1, flags)).rejects.toThrow('Nothing starts before the release command');
});

test('after a long silence the error says that the work continues', async () => {
  const reader = new PatientReader(await peerWith(), 'The rollout of v1', 100);
  await expect(reader.read('/apps')).rejects.toThrow('The rollout of v1 continues');
});

test('a refusal, and a missing peer before any work, end the command at once', async () => {
  const flags = await peerWith((response) => response.writeHead(403).end('Not allowed.'));
  await expect(new PatientReader(flags, 'The restore').read('/apps')).rejects.toMatchObject({ code: 1 });
  await expect(new PatientReader(flags).read('/status')).rejects.toMatchObject({ code: 3 });
});
