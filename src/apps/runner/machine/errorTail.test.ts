import { expect, test } from 'vitest';
import { withoutProgramOutput } from '../../../management/httpApi/index.ts';
import { ErrorTail } from './errorTail.ts';

test.each([
  ['an error in Node', 'at work\nError: no paper\n    at print.js:3\n\nNode.js v22.1.0\n', 'Error: no paper'],
  [
    'an error of PostgreSQL',
    'error: relation "x" does not exist\n    at a.js:1 {\n}\n',
    'error: relation "x" does not exist',
  ],
  ['any last line', 'begun\nno database\n\n', 'no database'],
  ['what stands before the notices of npm', 'no database\nnpm notice\nnpm notice New version of npm\n', 'no database'],
])('the reason of a failure is %s', (_what, printed, reason) => {
  const tail = new ErrorTail();
  tail.append(Buffer.from(printed));
  expect(tail.explain('exit code 1')).toBe(`exit code 1, ${reason}`);
  // Output from before an earlier exit does not explain the next one.
  expect(tail.explain('exit code 1')).toBe('exit code 1');
});

test.each([
  ['Error: listen EADDRINUSE: address already in use :::3000', 'listen on the port in PORT'],
  ['OSError: [Errno 98] Address already in use', 'listen on the port in PORT'],
  ["Error: ENOENT: no such file or directory, mkdir 'uploads'", 'read-only'],
  ["[Error: EROFS: read-only file system, open 'a.log'] {\n  errno: -30\n}", 'read-only'],
  ['SqliteError: unable to open database file', 'read-only'],
])('%j comes with advice', (printed, advice) => {
  const tail = new ErrorTail();
  tail.append(Buffer.from(printed));
  expect(tail.explain('exit code 1')).toContain(advice);
});

test.each([1, 500])('the reason of a panic in Go with %i frames is its first line', (frames) => {
  const tail = new ErrorTail();
  for (const chunk of ['error: earlier\npan', 'ic: no paper', '\n\ngoroutine 1 [running]:\n'])
    tail.append(Buffer.from(chunk));
  for (let i = 0; i < frames; i++) tail.append(Buffer.from('main.print()\n\t/src/main.go:8 +0x1d\n'));

  expect(tail.explain('exit code 2')).toBe('exit code 2, panic: no paper');
});

test('a panic from long ago explains no exit', () => {
  const tail = new ErrorTail();
  tail.append(Buffer.from(`panic: recovered\n\t/src/main.go:8 +0x1d\n${'at work\n'.repeat(1_000)}no database\n`));

  expect(tail.explain('exit code 1')).toBe('exit code 1, no database');
});

test.each(['exit code 1', 'signal SIGUSR1'])('the output after %s can be removed from a sentence', (ending) => {
  const tail = new ErrorTail();
  tail.append(Buffer.from('Error: c2VjcmV0 is invalid\n'));

  expect(withoutProgramOutput(`web.1 has ended: ${tail.explain(ending)}.`)).toBe(`web.1 has ended: ${ending}.`);
});

test('so can the last line of a build', () => {
  expect(withoutProgramOutput('web has no image: building at STEP "RUN login word"')).toBe('web has no image.');
});

test('the reason has no secret, and no password of a URL', () => {
  const tail = new ErrorTail();
  tail.append(Buffer.from('Error: sk_live_12345 is refused at postgres://shop:word@127.0.0.1:5432/shop\n'));

  expect(tail.explain('exit code 1', ['first line\nsk_live_12345', '5432'])).toBe(
    'exit code 1, Error: *** is refused at postgres://shop:***@127.0.0.1:5432/shop',
  );
});

test('the reason has no secret in lower case', () => {
  const tail = new ErrorTail();
  tail.append(Buffer.from('ERROR:  column "not_for_readers" does not exist\n'));

  expect(tail.explain('exit code 3', ['Not_For_Readers'])).toBe('exit code 3, ERROR:  column "***" does not exist');
});

test('the reason has no secret that is cut to the length of a name', () => {
  const secret = 'ab12'.repeat(16);
  const tail = new ErrorTail();
  tail.append(Buffer.from(`ERROR:  column "${secret.slice(0, 63)}" does not exist\n`));

  expect(tail.explain('exit code 3', [secret])).toBe('exit code 3, ERROR:  column "***" does not exist');
});
