import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { RequestOutcomes } from '../requestOutcomes.ts';
import { connectingMax, lineLengthMax, sharedStreamsMax } from './limits.ts';
import { Passage } from './passage.ts';
import { Refusals, refusalHeader } from './refusals.ts';
import { RelayGate } from './relayGate.ts';

const flooder = '203.0.113.1';
const visitor = '203.0.113.2';

/** A gate to a peer that never accepts a stream. `sent` has the passages that were let through. */
function stuckGate() {
  const route = { app: 'shop', service: 'web' };
  const outcomes = new RequestOutcomes();
  outcomes.follow([route]);

  const refusals = new Refusals();
  const gate = new RelayGate({ inFlight: 0 }, refusals, outcomes);
  const request = new IncomingMessage(new Socket());
  const sent = [];

  function requestFrom(client) {
    const response = new ServerResponse(request);
    void gate.pass(new Passage(client, route, response, refusals), (passage) => new Promise(() => sent.push(passage)));
    return response;
  }

  return { refusals, sent, requestFrom };
}

test('a client whose line for streams is full gets 429, and another client passes', () => {
  const { refusals, sent, requestFrom } = stuckGate();

  for (let i = 0; i < connectingMax + lineLengthMax; i++) requestFrom(flooder);
  expect(refusals.counts).toEqual([]);
  expect(requestFrom(flooder).statusCode).toBe(429);

  requestFrom(visitor);
  expect(sent.length).toBe(connectingMax + 1);
});

test('after a refusal of the other peer, a new request does not wait behind the backlog for its 429', () => {
  const { sent, requestFrom } = stuckGate();
  for (let i = 0; i < 100; i++) requestFrom(flooder);

  sent[0].onResponse({ [refusalHeader]: 'share', 'retry-after': '60' });

  expect(requestFrom(flooder).statusCode).toBe(429);
});

test('a busy client leaves the shared streams to the others', () => {
  const { sent, requestFrom } = stuckGate();
  for (let i = 0; i < connectingMax; i++) requestFrom(flooder);
  requestFrom(visitor);

  const sharing = sent.filter(({ isOfBusyClient }) => !isOfBusyClient).map(({ client }) => client);
  expect(sharing).toEqual([...Array(sharedStreamsMax).fill(flooder), visitor]);
});
