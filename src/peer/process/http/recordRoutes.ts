import type { Hono } from 'hono';
import { parsePolicy, textOfProblem } from '../../../autopilot/document/index.ts';
import { policyJson, policyName } from '../../../autopilot/index.ts';
import { PieceReader, type SystemRecord } from '../../../backup/index.ts';
import type { Result } from '../../../base/index.ts';
import { recordsBytesMax } from '../limits.ts';
import { problemOf } from '../records/savedRecord.ts';
import type { PolicyAdmin } from '../records/systemPolicy.ts';
import { bodyLimit } from './access/bodyLimit.ts';

export interface RecordPeer {
  readonly policy: PolicyAdmin;
  /** Stores valid records of a backup, all or none. */
  restoreRecords(records: readonly SystemRecord[]): Promise<Result<unknown, string>>;
}

/**
 * `PUT /records` restores the system's own records: the body is a piece of the kind `records` from a backup.
 * `PUT /records?check` only says whether that is possible.
 */
export function addRecordRoutes(app: Hono, peer: RecordPeer): void {
  app.put('/records', bodyLimit({ maxSize: recordsBytesMax }), async (context) => {
    const records = recordsIn(new Uint8Array(await context.req.arrayBuffer()));
    if (records === undefined) return context.text('The body is not a piece of a backup with records.\n', 400);
    const problem = records.map(problemOf).find((one) => one !== undefined);
    if (problem !== undefined) return context.text(`${problem}\n`, 400);
    const policy = records.find(({ name }) => name === policyName);
    const document = policy === undefined ? '' : policyJson.decode(policy.value).text;
    const values = parsePolicy(document);
    if (!values.ok) {
      const problems = values.error.map(textOfProblem).join('\n');
      return context.text(`The policy in the backup is invalid in this version:\n${problems}\n`, 400);
    }
    const isCheck = context.req.query('check') !== undefined;
    const others = isCheck ? [] : records.filter((one) => one !== policy);
    let stored = await peer.restoreRecords(others);
    if (stored.ok && policy !== undefined && !isCheck) stored = await peer.policy.write(document, values.value);
    return stored.ok
      ? context.text(isCheck ? 'The records can be restored.\n' : 'The records are restored.\n')
      : context.text(`The records of the system cannot be restored: ${stored.error}. Try again later.\n`, 503);
  });
}

function recordsIn(body: Uint8Array): readonly SystemRecord[] | undefined {
  const reader = new PieceReader();
  reader.add(body);
  const piece = reader.next();
  return piece.ok && piece.value?.kind === 'records' && reader.remaining === 0 ? piece.value.records : undefined;
}
