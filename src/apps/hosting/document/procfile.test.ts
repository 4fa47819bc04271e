import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseProcfile } from './procfile.ts';

test('lines are read with any spaces, and comments are skipped', () => {
  const parsed = parseProcfile(
    '# processes\r\nrelease : node migrate.js\r\n\r\n  web:node web.js\nMail_Worker:\tnode mail.js',
  );
  const services = [
    { name: 'web', command: 'node web.js', path: '/' },
    { name: 'mail-worker', path: '' },
  ];
  expect(parsed).toMatchObject({ value: { prepare: 'node migrate.js', shell: 'bash', services } });
});

test('each line that cannot run is named', () => {
  const parsed = parseProcfile('web: a\nweb: b\nworker\nclock:\n2nd: c');
  expect(parsed).toMatchObject({ error: [{ line: 2 }, { line: 3 }, { line: 4 }, { line: 5 }] });
});

test('no line is dropped without a word', async () => {
  const line = fc
    .array(fc.constantFrom('web', 'release', 'a', '_', ':', ' ', '\t', '#', '.'))
    .map((parts) => parts.join(''));
  const property = fc.property(fc.array(line, { maxLength: 3 }), (others) => {
    const lines = ['first: command', ...others];
    const parsed = parseProcfile(lines.join('\n'));
    const meant = lines.filter((one) => one.trim() !== '' && !one.trim().startsWith('#'));
    if (parsed.ok) expect(parsed.value.services.length + Number(parsed.value.prepare !== '')).toBe(meant.length);
    else for (const problem of parsed.error) expect(meant).toContain(lines[problem.line - 1]);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});
