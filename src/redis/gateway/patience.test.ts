import { expect, test } from 'vitest';
import { bytesOfText, textOfBytes } from '../../foundation/base/index.ts';
import { SimulatedSystem } from '../../simulator/simulatedSystem.ts';

/** The timeout after which most client libraries send a command again. */
const usualTimeoutMs = 5_000;

test('a write with an unknown outcome is answered before the client retries', () => {
  const subject = new SimulatedSystem({ seed: 1, peers: 3, reads: 'lease' });
  subject.universe.runFor(4_000);
  const [here, ...others] = subject.hosts;
  let replies = '';
  const hear = { data: (bytes: Uint8Array) => void (replies += textOfBytes(bytes)), closed: () => undefined };
  const client = subject.universe.connect(here!, hear);
  client.send(bytesOfText('INCR visits\r\n'));
  subject.universe.runFor(1_000);
  expect(replies).toBe(':1\r\n');
  client.send(bytesOfText('INCR visits\r\n'));
  for (const other of others) subject.crash(other);
  subject.universe.runFor(usualTimeoutMs - 500);
  expect(replies).toMatch(/^:1\r\n-UNKNOWN outcome of [^ ]+; .* ask: SELFMAN OUTCOME /);
});
