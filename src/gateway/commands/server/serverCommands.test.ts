import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/testGateway.ts';

function configGet(...patterns: string[]): string {
  const client = new TestGateway().connect();
  client.send(`CONFIG GET ${patterns.join(' ')}\r\n`);
  return client.replies();
}

test('CONFIG GET returns each setting once, in a fixed order, however many patterns match it', () => {
  expect(configGet('SAVE', 'data*', '[r-s]ave', 'nothing')).toBe(
    '*4\r\n$9\r\ndatabases\r\n$2\r\n16\r\n$4\r\nsave\r\n$0\r\n\r\n',
  );
});

test('the total length of the patterns of one CONFIG GET is limited', () => {
  const pattern = '[a]'.repeat(1_000);
  expect(configGet(...Array<string>(5).fill(pattern))).toBe('*0\r\n');
  expect(configGet(...Array<string>(6).fill(pattern))).toBe('-ERR patterns are longer than 16384 bytes in total\r\n');
});

test('CONFIG RESETSTAT resets the statistics of INFO, and leaves the counters of metrics', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  client.send('PING\r\nNONSENSE\r\nCONFIG RESETSTAT\r\n');
  client.replies();
  client.send('INFO stats\r\n');
  expect(client.replies()).toMatch(/connections_received:0\r\ntotal_commands_processed:1\r\n[\s\S]*error_replies:0/);
  expect(gateway.figures.commands).toBe(4);
});
