import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { encode, parse, textOfBytes } from '../../../foundation/base/index.ts';
import { type Answer, answer } from '../../../store/command/index.ts';
import { ReplyWriter } from '../protocol/replyWriter.ts';
import { renderAnswer } from './render.ts';

type Settled = NonNullable<(Answer & { readonly kind: 'outcome' })['answer']>;

const head = encode(answer, { kind: 'outcome', state: 'executed', answer: { kind: 'missing' } }).slice(0, -1);

/**
 * The smallest answer under a tag that a stored outcome may have: a number of zero bytes. Undefined if no kind of
 * answer has the tag. It uses the schema itself, so a new kind of answer is covered or fails the test.
 */
function leastUnder(tag: number): Settled | undefined {
  for (let zeros = 0; zeros < 64; zeros++) {
    const parsed = parse(answer, Uint8Array.from([...head, tag, ...new Array<number>(zeros).fill(0)]));
    if (parsed.ok) return (parsed.value as Answer & { readonly kind: 'outcome' }).answer;
    if (parsed.error.startsWith('no variant')) return undefined;
  }
  throw new Error(`zero bytes are not a valid answer under the tag ${tag}. Add a sample for it`);
}

function said(settled: Settled): string {
  const reply = new ReplyWriter();
  renderAnswer(reply, { kind: 'outcome', state: 'executed', answer: settled });
  return textOfBytes(reply.take());
}

test('SELFMAN OUTCOME supports every kind of answer that can be stored', () => {
  const all = Array.from({ length: 256 }, (_, tag) => leastUnder(tag)).filter((one) => one !== undefined);
  expect(all.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['ok', 'popped', 'reserved', 'executed', 'voted']),
  );
  for (const one of all) expect(said(one), one.kind).toMatch(/^\*2\r\n\$8\r\nexecuted\r\n./);
});

/** The outcome of the last line, whose reply is lost. */
function outcomeOf(...lines: string[]): string {
  const gateway = new TestGateway();
  const client = gateway.connect();
  for (const line of lines.slice(0, -1)) client.send(`${line}\r\n`);
  client.replies();
  gateway.loseNext = 'reply';
  client.send(`${lines.at(-1)}\r\n`);
  client.send(`SELFMAN OUTCOME ${/outcome of (\S+);/.exec(client.replies())![1]}\r\n`);
  return client.replies().replaceAll('\r\n', ' ');
}

test('the outcome of a pop is the key and the elements, as in LMPOP and ZMPOP', () => {
  const one = '*2 $8 executed *2 $1 l *1 $1 a ';
  expect(outcomeOf('RPUSH l a b', 'BLPOP none l 1')).toBe(one);
  expect(outcomeOf('RPUSH l b a', 'BRPOP l 1')).toBe(one);
  expect(outcomeOf('RPUSH l a b', 'LMPOP 1 l LEFT')).toBe(one);
  expect(outcomeOf('RPUSH l a b', 'LMPOP 1 l LEFT COUNT 2')).toBe('*2 $8 executed *2 $1 l *2 $1 a $1 b ');
  const lowest = '*2 $8 executed *2 $1 z *1 *2 $1 a $3 1.5 ';
  expect(outcomeOf('ZADD z 1.5 a 2 b', 'BZPOPMIN z 1')).toBe(lowest);
  expect(outcomeOf('ZADD z 1.5 a 2 b', 'ZMPOP 1 z MIN')).toBe(lowest);
  expect(outcomeOf('RPUSH l a b', 'MULTI', 'INCR n', 'LMPOP 1 l LEFT', 'EXEC')).toBe(
    '*2 $8 executed *2 :1 *2 $1 l *1 $1 a ',
  );
});
