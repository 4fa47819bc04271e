import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import { RequestOutcomes } from '../requestOutcomes.ts';
import { connectingMax, lineLengthMax } from './limits.ts';
import { Passage } from './passage.ts';
import { Refusals } from './refusals.ts';
import { RelayGate } from './relayGate.ts';

test('a client whose line for streams is full gets 429, and another client passes', () => {
  const route = { app: 'shop', service: 'web' };
  const outcomes = new RequestOutcomes();
  outcomes.follow([route]);

  const refusals = new Refusals();
  const gate = new RelayGate({ inFlight: 0 }, refusals, outcomes);
  const request = new IncomingMessage(new Socket());
  const neverConnect = vi.fn(() => new Promise(() => undefined));

  function requestFrom(client) {
    const response = new ServerResponse(request);
    void gate.pass(new Passage(client, route, response, refusals), neverConnect);
    return response;
  }

  for (let i = 0; i < connectingMax + lineLengthMax; i++) requestFrom('203.0.113.1');
  expect(refusals.counts).toEqual([]);
  expect(requestFrom('203.0.113.1').statusCode).toBe(429);

  requestFrom('203.0.113.2');
  expect(neverConnect).toHaveBeenCalledTimes(connectingMax + 1);
});
