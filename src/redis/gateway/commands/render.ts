import { AssertionError, type Bytes, keyIn } from '../../../foundation/base/index.ts';
import type { Answer, Element, Problem } from '../../../store/command/index.ts';
import type { RenderReply } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import { programResultOf, type StepResult } from '../scripts/program.ts';
import { textOfMember, textOfScore } from './collections/scores.ts';
import { sayStreamAnswer } from './streams/entryRender.ts';

/** Redis error texts for problems of the store. Other problems bring their own text. */
const problemTexts: ReadonlyMap<Problem, string> = new Map([
  ['notAnInteger', 'value is not an integer or out of range'],
  ['overflow', 'increment or decrement would overflow'],
  ['notADecimal', 'value is not a valid float'],
  ['notANumber', 'resulting score is not a number (NaN)'],
  ['valueTooLarge', 'string exceeds maximum allowed size (proto-max-bulk-len)'],
]);

export const wrongTypeText = 'WRONGTYPE Operation against a key holding the wrong kind of value';
export const typeNames = {
  none: 'none',
  plain: 'string',
  set: 'set',
  hash: 'hash',
  list: 'list',
  sortedSet: 'zset',
  stream: 'stream',
} as const;

/**
 * Renders an answer by its kind alone. SELFMAN OUTCOME uses it for the stored answer of any operation. So it must
 * support every answer that can be stored, including those that no Redis command returns.
 */
export const renderAnswer: RenderReply = (reply, answer) => {
  switch (answer.kind) {
    case 'ok':
      return reply.ok();
    case 'stored':
    case 'notDone':
    case 'missing':
      return reply.nil();
    case 'value':
      return reply.bulk(answer.value);
    case 'integer':
      return reply.integer(answer.value);
    case 'many':
    case 'executed':
    case 'voted':
      reply.array(answer.answers.length);
      for (const one of answer.answers) renderAnswer(reply, one);
      return;
    case 'rows':
      return sayPairs(
        reply,
        answer.rows.map(({ key, value }) => ({ name: key, value })),
      );
    case 'versions':
      return sayIntegers(reply, answer.versions);
    case 'lifetime':
      return reply.integer(answer.remainingMs === undefined ? -1 : Math.ceil(answer.remainingMs));
    case 'flags':
      return sayIntegers(reply, answer.flags.map(Number));
    case 'elements':
      return sayPairs(reply, answer.elements);
    case 'contents':
      return sayPairs(reply, answer.rows);
    case 'popped':
      return sayPopped(reply, answer);
    case 'reserved':
      return answer.obstacle === undefined ? reply.ok() : reply.nil();
    case 'score':
      return reply.double(textOfScore(answer.score));
    case 'rank':
      return reply.integer(answer.rank);
    case 'type':
      return reply.simple(typeNames[answer.type ?? 'none']);
    case 'conflict':
      return reply.nilArray();
    case 'outcome':
      return renderOutcome(reply, answer);
    case 'ran':
      return renderRan(reply, answer.result);
    case 'changes':
    case 'arranged':
    case 'declined':
      throw new AssertionError('changes and admin answers cannot be sent to Redis clients');
    case 'error':
      return reply.error(errorTextOf(answer));
    default:
      return sayStreamAnswer(reply, answer);
  }
};

export function errorTextOf({ problem, text }: Answer & { readonly kind: 'error' }): string {
  if (problem === 'wrongType') return wrongTypeText;
  const code = problem === 'noGroup' ? 'NOGROUP' : problem === 'groupExists' ? 'BUSYGROUP' : 'ERR';
  return `${code} ${problemTexts.get(problem) ?? text}`;
}

/** The stored outcome of a script: its reply, in the protocol of the client that ran it. */
function renderRan(reply: ReplyWriter, bytes: Bytes): void {
  const result = programResultOf(bytes);
  if (result.kind !== 'done') return result.kind === 'conflict' ? reply.nilArray() : reply.error(result.error);
  if (result.steps.length !== 1) reply.array(result.steps.length);
  for (const step of result.steps) renderStep(reply, step);
}

export function renderStep(reply: ReplyWriter, step: StepResult, render = renderAnswer): void {
  if (step.kind === 'answer') render(reply, step.answer);
  else if (step.bytes[0] === 0x2d) reply.error(keyIn(step.bytes, 1, step.bytes.length - 2));
  else reply.raw(step.bytes);
}

function sayIntegers(reply: ReplyWriter, integers: readonly number[]): void {
  reply.array(integers.length);
  for (const one of integers) reply.integer(one);
}

function sayPairs(reply: ReplyWriter, pairs: readonly Element[]): void {
  reply.array(2 * pairs.length);
  for (const { name, value } of pairs) {
    reply.bulkKey(name);
    reply.bulk(value);
  }
}

/**
 * The key and the elements taken from it, members with their scores, as in LMPOP and ZMPOP. A stored outcome does not
 * say which command it belongs to, so those of BLPOP and similar commands, which take one element, look the same.
 */
function sayPopped(reply: ReplyWriter, { key, elements }: Answer & { readonly kind: 'popped' }): void {
  reply.array(2);
  reply.bulkKey(key);
  reply.array(elements.length);
  for (const { name, value } of elements) {
    // Elements of a list have no name. A member with an empty name looks the same.
    if (name === '') reply.bulk(value);
    else {
      reply.array(2);
      reply.bulkKey(name);
      reply.double(textOfMember(value));
    }
  }
}

/** `ok` as 1, `notDone` as 0. */
export const renderFlag: RenderReply = (reply, answer) => {
  if (answer.kind === 'ok') reply.integer(1);
  else if (answer.kind === 'notDone') reply.integer(0);
  else renderAnswer(reply, answer);
};

function renderOutcome(reply: ReplyWriter, answer: Answer & { readonly kind: 'outcome' }): void {
  reply.array(2);
  reply.bulkKey(answer.state === 'unknownSession' ? 'unknown' : answer.state);
  if (answer.answer === undefined) reply.nil();
  else renderAnswer(reply, answer.answer);
}

/** Renders answers of one kind with `render`, and all others, such as errors, as usual. */
export function rendererOf<K extends Answer['kind']>(
  kind: K,
  render: (reply: ReplyWriter, answer: Extract<Answer, { readonly kind: K }>) => void,
): RenderReply {
  return (reply, answer) => (answer.kind === kind ? (render as RenderReply) : renderAnswer)(reply, answer);
}
