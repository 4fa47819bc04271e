/**
 * The program that reads and writes kept folders. It runs in the isolation of the application.
 *
 * - `send OWN MARK` and `receive OWN [PRESERVED]` speak to each other over standard input and output.
 * - `send-once OWN [FOLDER...]` ends when the copy is complete. It sends those folders as empty ones.
 * - `recover OWN [PRESERVED]` finishes an interrupted update.
 * - `check OWN` checks the SQLite databases in restored files.
 */
import { readFileSync } from 'node:fs';
import { monotonicMs, sleep } from './clock.ts';
import { FileTree } from './fileTree.ts';
import { heldBytesMax, idlePollMs, roundMs } from './limits.ts';
import { encodeMessage, printStatus, type Request, readMessage, StandardLink, writeAll } from './messages.ts';
import { PreservedFiles } from './receiving/preservedFiles.ts';
import { Receiver } from './receiving/receiver.ts';
import { filesName } from './receiving/storedUpdate.ts';
import { Sender } from './sending/sender.ts';
import { checkDatabases } from './sqlite/integrityCheck.ts';

function newSender(heldBytes: number, skipped: readonly string[] = []): Sender {
  const onSuspend = (mustSuspend: boolean): void => printStatus({ mustSuspend });
  return new Sender({
    tree: new FileTree(filesName, skipped),
    link: new StandardLink(heldBytes),
    scratch: '.',
    onSuspend,
  });
}

function newReceiver(preserved: string | undefined): Receiver {
  const onNoRoom = (): void => printStatus({ lacksRoom: true });
  return new Receiver('.', preserved === undefined ? undefined : new PreservedFiles(preserved, onNoRoom));
}

function sendOnce(skipped: readonly string[]): void {
  const sender = newSender(heldBytesMax.toMirror, skipped);
  const bytes = sender.complete();
  printStatus({ bytes, isAligned: sender.align() });
}

/** The runner changes the mark when it needs to know that a copy has everything. */
function follow(markFile: string): never {
  const sender = newSender(heldBytesMax.toPeer);
  const readMark = (): string => readFileSync(markFile, 'utf8');
  let mark: string | undefined;
  let covered: string | undefined;

  for (;;) {
    const latest = readMark();
    if (latest !== mark) sender.mark();
    mark = latest;

    const { beganMs, coverage, isComplete, isBusy, bytes, problem = '' } = sender.round();
    if (isComplete) covered = mark;
    printStatus({ ...coverage, roundMs: beganMs, mark: covered, bytes, problem });

    while (!isBusy && monotonicMs() < beganMs + roundMs && readMark() === mark) {
      sleep(idlePollMs);
      sender.followLogs();
    }
  }
}

function receive(receiver: Receiver): void {
  try {
    for (let next = readMessage<Request>(0); next !== undefined; next = readMessage<Request>(0)) {
      const reply = receiver.handle(next.value, next.bytes);
      const isEndOfRound = next.value.kind === 'commit' || next.value.kind === 'ping';
      if (isEndOfRound) printStatus({ ...receiver.coverage, version: receiver.version });
      if (reply !== undefined) writeAll(1, encodeMessage(reply));
    }
  } finally {
    receiver.close();
  }
}

function run([role, own = '', ...paths]: readonly string[]): void {
  const [path] = paths;

  // Relative paths have the same length on all peers.
  process.chdir(own);

  switch (role) {
    case 'send':
      return follow(path!);
    case 'send-once':
      return sendOnce(paths);
    case 'receive':
      return receive(newReceiver(path));
    case 'recover':
      return printStatus({ version: newReceiver(path).version });
    case 'check':
      return checkDatabases(new FileTree(filesName));
    default:
      throw new Error(`unknown role ${role}`);
  }
}

try {
  run(process.argv.slice(2));
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code !== 'EPIPE' && message !== 'the link has ended') printStatus({ problem: message });
  process.exitCode = 1;
}
