import {
  type DeployLine,
  isInProgress,
  type LoginReport,
  type OperationReport,
} from '../../../management/httpApi/index.ts';
import { pause, sendChange } from './changeRequests.ts';
import { sentence } from './format.ts';
import { jsonLinesOf } from './jsonLines.ts';
import { notice } from './notice.ts';
import { readJson } from './requests.ts';
import { isLoggedOut } from './shared.ts';

const pollMs = 1_000;
const waitEnded = 'You have stopped waiting. If its turn had just come, it goes on in the list of operations.';

export const brokenOff = 'The connection has ended early. The list of operations shows whether the change was made.';

/** Begins a long operation, and waits for its end. Returns its messages, and throws its problem. */
export async function runWorkflow(login: LoginReport, path: string): Promise<readonly string[]> {
  const id = await begin(login, path);
  if (id === undefined) return [];

  notice.set(undefined);
  const { state, title, problem, messages = [] } = await endOf(id);
  if (state === 'done') return messages;

  throw new Error(sentence(`${title} ${state === 'cancelled' ? 'was cancelled' : 'has failed'}: ${problem}`));
}

/** Returns the id of the operation; undefined if the request itself has done the work. */
async function begin(login: LoginReport, path: string): Promise<string | undefined> {
  const connection = new AbortController();
  const onStop = (): void => connection.abort(new Error(waitEnded));
  const response = await sendChange(login, 'POST', path, { signal: connection.signal });

  try {
    for await (const line of jsonLinesOf<DeployLine>(response)) {
      if (line.kind === 'text' && line.text !== '') notice.set({ severity: 'warn', text: line.text.trim(), onStop });
      if (line.kind === 'error') throw new Error(sentence(line.error));
      if (line.kind === 'begun') return line.id;
      if (line.kind === 'exit') return undefined;
    }
  } finally {
    // A browser has few connections to a host, and the operation goes on without this one.
    connection.abort();
  }

  throw new Error(brokenOff);
}

/** The operation goes on while the peer does not answer, so a failed request is repeated. */
async function endOf(id: string): Promise<OperationReport> {
  for (; !isLoggedOut.value; await pause(pollMs)) {
    const all = await readJson<readonly OperationReport[]>('operations').catch(() => undefined);
    if (all === undefined) continue;

    const report = all.find((one) => one.id === id);
    if (report === undefined) throw new Error('Another operation has replaced it, or its application was removed.');
    if (!isInProgress(report)) return report;
  }

  throw new Error(brokenOff);
}
