import dnsPacket from 'dns-packet';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { localAnswerTo, queryIn, reply } from './nameAnswers.ts';

const names = new Map([['My_db', '172.29.128.1']]);
const messageFor = (name, type) => dnsPacket.encode({ type: 'query', id: 7, questions: [{ name, type }] });

test.each([
  ['my_DB', 'A', { id: 7, rcode: 'NOERROR', answers: [{ name: 'my_DB', data: '172.29.128.1' }] }],
  ['my_db', 'AAAA', { rcode: 'NOERROR', answers: [] }],
  ['1.1.29.172.in-addr.arpa', 'PTR', { rcode: 'NXDOMAIN' }],
])('%s %s is answered here', (name, type, expected) => {
  expect(dnsPacket.decode(localAnswerTo(queryIn(messageFor(name, type)), names))).toMatchObject(expected);
});

test('a damaged query is dropped, or gets a reply with its id', async () => {
  const property = fc.property(fc.array(fc.tuple(fc.nat(28), fc.nat(255))), (changes) => {
    const message = messageFor('example.org', 'A');
    for (const [at, byte] of changes) message[at] = byte;

    const query = queryIn(message);
    if (query !== undefined) expect(reply(query, 'failure').readUInt16BE()).toBe(message.readUInt16BE());
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});
