import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { success } from '../../foundation/base/index.ts';
import { parseEnvFile } from './envFile.ts';

test.each([
  [
    'A="{"type":"robot","id":7}"\nB="Say \\"hi\\" to all"\n',
    { A: '{"type":"robot","id":7}', B: 'Say \\"hi\\" to all' },
  ],
  ['A=one\n  \nB=two\n', { A: 'one', B: 'two' }],
  ['A=one # first\nB=two\n# OLD=three', { A: 'one', B: 'two' }],
  ['A="one\\ntwo"\nB=`a\n\n# b\nc`\nC=\nD: four', { A: 'one\ntwo', B: 'a\n\n# b\nc', C: '', D: 'four' }],
])('%j has the values that dotenv gives', (text, values) => {
  expect(parseEnvFile(text)).toEqual(success(values));
});

test('quoted values keep all their lines, and a stray line between them is named', async () => {
  const value = fc.string({ unit: fc.constantFrom(...'ab =#"\n\\ü') }).map((text) => `<${text}>`);
  const files = fc.dictionary(fc.stringMatching(/^[A-Z][A-Z_]{0,8}$/), value, { noNullPrototype: true });
  const property = fc.property(files, fc.nat(), (values, position) => {
    const lines = Object.entries(values).map(([name, text]) => `${name}='${text}'`);
    expect(parseEnvFile(lines.join('\n'))).toEqual(success(values));
    const withStray = lines.toSpliced(position % (lines.length + 1), 0, 'stray line');
    expect(parseEnvFile(withStray.join('\n'))).toMatchObject({ ok: false, error: 'stray line' });
  });
  await fc.assert(property, { seed: 1 });
});
