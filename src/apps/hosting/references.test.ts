// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are templates of Compose
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { success } from '../../foundation/base/index.ts';
import { asTemplate, expand, referencesIn } from './references.ts';

const values = new Map([
  ['SET', 'x'],
  ['EMPTY', ''],
]);
const lookUp = (name: string) => values.get(name);
const anyText = fc.string({
  unit: fc.constantFrom('$', '${', '{', '}', ':', '-', '+', '?', 'SET', 'EMPTY', 'B', '\n', '😀'),
});
const runs = { seed: 1, numRuns: 2_000 };

test.each([
  ['$SET/${SET}y/$SETy', 'x/xy/'],
  ['$$SET $1 $', '$SET $1 $'],
  ['${EMPTY:-a},${EMPTY-b},${NONE-c}', 'a,,c'],
  ['${EMPTY:+a},${EMPTY+b},${NONE+c}', ',b,'],
  ['${NONE:-${EMPTY:-{"a":$SET}}}', '{"a":x}'],
  ['${SET:-${NONE:?unused}}${EMPTY?}', 'x'],
])('%s becomes %s', (template, text) => expect(expand(template, lookUp)).toEqual(success(text)));

test.each(['${', '${}', '${1}', '${A:=b}', '${A:-b', '${EMPTY:?}', '${NONE?}'])('%s fails', (template) =>
  expect(expand(template, lookUp).ok).toBe(false),
);

test('an escaped text and a value stay as they are', async () => {
  const property = fc.property(anyText, anyText, (text, value) => {
    expect(expand(`${asTemplate(text)}\${A}${asTemplate(text)}`, () => value)).toEqual(success(text + value + text));
  });
  await fc.assert(property, runs);
});

test('a template uses only the variables that are listed for it', async () => {
  const property = fc.property(anyText, (template) => {
    const listed = referencesIn(template);
    const ifListed = (name: string) =>
      listed.ok && listed.value.some((one) => one.name === name) ? lookUp(name) : 'other';

    expect(expand(template, ifListed)).toEqual(expand(template, lookUp));
  });
  await fc.assert(property, runs);
});
