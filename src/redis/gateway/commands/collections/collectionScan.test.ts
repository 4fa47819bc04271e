import { expect, test } from 'vitest';
import { TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';
import { bytesOfText, concatBytes, textOfBytes } from '../../../../foundation/base/index.ts';

test('HSCAN returns a shorter page if the values are large, and the next page continues there', () => {
  const client = new TestGateway().connect();
  const value = new Uint8Array(4 * 1024 * 1024);
  for (const field of ['a', 'b', 'c', 'd', 'e']) {
    const head = `*4\r\n$4\r\nHSET\r\n$1\r\nh\r\n$1\r\n${field}\r\n$${value.length}\r\n`;
    client.sendBytes(concatBytes([bytesOfText(head), value, bytesOfText('\r\n')]));
  }
  client.replies();
  const pages: number[] = [];
  for (let cursor: string | undefined = '0'; cursor !== undefined;) {
    client.send(`HSCAN h ${cursor}\r\n`);
    const [, next, words] =
      /^\*2\r\n\$\d+\r\n(\d+)\r\n\*(\d+)\r\n/.exec(textOfBytes(client.replyBytes().subarray(0, 50))) ?? [];
    pages.push(Number(words) / 2);
    cursor = next === '0' ? undefined : next;
  }
  expect(pages).toEqual([2, 2, 1]);
});
