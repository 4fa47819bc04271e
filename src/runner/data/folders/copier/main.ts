/**
 * The program that copies a kept folder: `send OWN MARK`, `receive OWN` or `recover OWN`. It runs in the isolation of the
 * application, whose files it reads, and speaks to the other side over standard input and output.
 */
import { readFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { FileTree, sleep } from './fileTree.ts';
import { markPollMs, niceness, roundMs } from './limits.ts';
import { encodeMessage, printStatus, type Request, readMessage, StandardLink, writeAll } from './messages.ts';
import { filesName, Receiver } from './receiver.ts';
import { Sender } from './sender.ts';

/** The runner changes the mark when it needs to know that a copy has everything. */
function send(own: string, markFile: string): never {
  const sender = new Sender(new FileTree(join(own, filesName)), new StandardLink());
  const readMark = (): string => readFileSync(markFile, 'utf8');
  for (let covered: string | undefined; ; ) {
    const mark = readMark();
    const beganMs = performance.now();
    const { isComplete, isStuck, bytes, problem } = sender.round(mark !== covered);
    if (isComplete) covered = mark;
    printStatus({
      bytes,
      problem,
      ageMs: performance.now() - beganMs,
      ...((isComplete || isStuck) && { mark: isStuck ? '' : mark }),
    });
    do sleep(markPollMs);
    while (performance.now() < beganMs + roundMs && readMark() === mark);
  }
}

function receive(receiver: Receiver): void {
  try {
    for (let next = readMessage<Request>(0); next !== undefined; next = readMessage<Request>(0)) {
      const reply = receiver.handle(next.value, next.bytes);
      if (next.value.kind === 'commit') printStatus({ version: next.value.version });
      if (reply !== undefined) writeAll(1, encodeMessage(reply));
    }
  } finally {
    receiver.close();
  }
}

const [role, own = '', markFile = ''] = process.argv.slice(2);
try {
  setPriority(Math.max(niceness, getPriority()));
  if (role === 'send') send(own, markFile);
  const receiver = new Receiver(own);
  if (role === 'receive') receive(receiver);
  else printStatus({ version: receiver.version });
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code !== 'EPIPE' && message !== 'the link has ended') printStatus({ problem: message });
  process.exitCode = 1;
}
