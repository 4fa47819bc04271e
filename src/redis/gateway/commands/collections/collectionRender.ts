import type { Element } from '../../../../store/command/index.ts';
import type { RenderReply } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import { renderAnswer, rendererOf } from '../render.ts';

/** The names of elements: members of a set, fields of a hash. */
export const renderNames = rendererOf('elements', (reply, answer) => {
  reply.array(answer.elements.length);
  for (const { name } of answer.elements) reply.bulkKey(name);
});

/** The same as a RESP3 set, or as an array in RESP2. */
export const renderMembers = rendererOf('elements', (reply, answer) => {
  reply.set(answer.elements.length);
  for (const { name } of answer.elements) reply.bulkKey(name);
});

/** The name of the only element, or nil. */
export const renderName = rendererOf('elements', (reply, answer) => {
  const [first] = answer.elements;
  if (first === undefined) reply.nil();
  else reply.bulkKey(first.name);
});

export const renderValues = rendererOf('elements', (reply, answer) => {
  reply.array(answer.elements.length);
  for (const { value } of answer.elements) reply.bulk(value);
});

/** Names and values as a map. */
export const renderFields = rendererOf('elements', (reply, { elements }) => {
  reply.map(elements.length);
  for (const element of elements) sayField(reply, element);
});

export const renderFieldPairs = pairsRenderer(sayField);

function sayField(reply: ReplyWriter, { name, value }: Element): void {
  reply.bulkKey(name);
  reply.bulk(value);
}

/** Renders names with their values: as pairs in RESP3, as a flat array in RESP2. */
export function pairsRenderer(say: (reply: ReplyWriter, element: Element) => void): RenderReply {
  return rendererOf('elements', (reply, { elements }) => {
    const arePairs = reply.protocol === 3;
    reply.array(elements.length * (arePairs ? 1 : 2));
    for (const element of elements) {
      if (arePairs) reply.array(2);
      say(reply, element);
    }
  });
}

export const renderFlags = rendererOf('flags', (reply, answer) => {
  reply.array(answer.flags.length);
  for (const flag of answer.flags) reply.integer(flag ? 1 : 0);
});

/** The only flag. */
export const renderFirstFlag = rendererOf('flags', (reply, answer) => reply.integer(answer.flags[0] ? 1 : 0));

/** The only answer of `many`. */
export const renderFirst: RenderReply = (reply, answer) => {
  renderAnswer(reply, answer.kind === 'many' ? answer.answers[0]! : answer);
};
