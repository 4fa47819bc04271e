import { expect, test } from 'vitest';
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
