import type { RenderReply } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import { renderAnswer, rendererOf } from '../render.ts';
import { pairsRenderer } from './collectionRender.ts';
import { textOfMember } from './scores.ts';

export const renderScored = pairsRenderer(sayScored);

/** The only member with its score, or an empty array. */
export const renderFirstScored = rendererOf('elements', (reply, answer) => {
  const [first] = answer.elements;
  reply.array(first === undefined ? 0 : 2);
  if (first !== undefined) sayScored(reply, first);
});

/** The scores of members, nil for those that do not exist. */
export const renderScores = rendererOf('many', (reply, answer) => {
  reply.array(answer.answers.length);
  for (const one of answer.answers) sayScore(reply, one);
});

export const renderFirstScore = rendererOf('many', (reply, answer) => sayScore(reply, answer.answers[0]!));

export const renderRank: RenderReply = (reply, answer) => {
  if (answer.kind === 'missing') return reply.nilArray();
  if (answer.kind !== 'rank') return renderAnswer(reply, answer);
  reply.array(2);
  reply.integer(answer.rank);
  renderAnswer(reply, { kind: 'score', score: answer.score });
};

export function sayScored(reply: ReplyWriter, { name, value }: { name: string; value: Uint8Array }): void {
  reply.bulkKey(name);
  reply.double(textOfMember(value));
}

function sayScore(reply: ReplyWriter, answer: Parameters<RenderReply>[1]): void {
  if (answer.kind === 'value') reply.double(textOfMember(answer.value));
  else renderAnswer(reply, answer);
}
