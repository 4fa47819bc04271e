import { lowestId, type StreamEdit } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { claimedEntriesUsual } from '../../limits.ts';
import { type Failure, fail, notAnInteger, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { renderAnswer, rendererOf } from '../render.ts';
import { sayClaimed, sayId, sayIds } from './entryRender.ts';
import {
  boundAt,
  counterAt,
  idAt,
  idsFrom,
  invalidId,
  leadingIds,
  planEdit,
  planQuery,
  withGroupError,
} from './streamArguments.ts';

type Claim = StreamEdit & { readonly kind: 'claim' };

const entry = entriesOf('stream');
/** Redis refuses a higher COUNT of XAUTOCLAIM. */
const claimCountMax = 2 ** 59;

/** Commands about the entries that a group has delivered and that are not acknowledged yet. */
export const pendingCommands: readonly CommandEntry[] = [
  entry('xack', -4, 'write fast', '5.0.0', 'Acknowledges pending entries of a group.', (request) => {
    const ids = idsFrom(request, 3);
    return ids === undefined
      ? invalidId
      : planEdit(request.key(1), { kind: 'acknowledge', group: request.key(2), ids });
  }),
  entry('xpending', -3, 'readonly', '5.0.0', 'Returns the pending entries of a group.', planPending),
  entry('xclaim', -6, 'write fast', '5.0.0', 'Gives pending entries to another consumer.', planClaim),
  entry('xautoclaim', -6, 'write fast', '6.2.0', 'Gives the next idle entries to another consumer.', planAutoClaim),
];

/** XPENDING key group [[IDLE ms] start end count [consumer]] */
function planPending(request: Request): Plan {
  const key = request.key(1);
  const group = request.key(2);
  if (request.count === 3) return planQuery(key, { kind: 'group', group }, withGroupError(request, renderSummary));
  if (request.count < 6 || request.count > 9) return syntaxError;

  const at = request.word(3) === 'idle' ? 5 : 3;
  const idleMsMin = at === 5 ? numberAt(request, 4) : 0;
  if (idleMsMin === undefined) return notAnInteger;
  if (request.count < at + 3) return syntaxError;

  const count = counterAt(request, at + 2);
  if (count === undefined) return notAnInteger;

  const first = boundAt(request, at, 'start');
  const last = boundAt(request, at + 1, 'end');
  if (typeof first !== 'string') return first;
  if (typeof last !== 'string') return last;

  const consumer = at + 3 < request.count ? request.key(at + 3) : undefined;
  const query = { kind: 'pending', group, consumer, first, last, countMax: Math.max(0, count), idleMsMin } as const;
  return planQuery(key, query, withGroupError(request));
}

const renderSummary = rendererOf('streamInfo', (reply, { groups }) => {
  const { pendingCount, pending, consumers } = groups[0]!;
  reply.array(4);
  reply.integer(pendingCount);
  for (const edge of [pending[0], pending[1]]) {
    if (edge === undefined) reply.nil();
    else sayId(reply, edge.id);
  }

  if (pendingCount === 0) return reply.nilArray();

  const owners = consumers.filter((consumer) => consumer.pendingCount > 0);
  reply.array(owners.length);
  for (const owner of owners) {
    reply.array(2);
    reply.bulkKey(owner.name);
    reply.bulkKey(String(owner.pendingCount));
  }
});

const renderIds = rendererOf('entries', (reply, { entries }) => sayIds(reply, entries));
const renderClaimedIds = rendererOf('claimed', (reply, answer) => sayClaimed(reply, answer, sayIds));

/** XCLAIM key group consumer ms id ... [IDLE ms] [TIME ms] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id] */
function planClaim(request: Request): Plan {
  const idleMsMin = numberAt(request, 4);
  if (idleMsMin === undefined) return fail('ERR Invalid min-idle-time argument for XCLAIM');

  const ids = leadingIds(request, 5);
  let claim: Claim = {
    kind: 'claim',
    group: request.key(2),
    consumer: request.key(3),
    idleMsMin,
    withFields: true,
    ids,
    idleMs: 0,
    deliveredMs: undefined,
    deliveries: undefined,
    isForced: false,
    lastId: lowestId,
  };

  for (let i = 5 + ids.length; i < request.count; i++) {
    const word = request.word(i);
    const option =
      word === 'force' ? { isForced: true } : word === 'justid' ? { withFields: false } : claimOptionAt(request, i++);
    if ('error' in option) return option;
    claim = { ...claim, ...option };
  }

  return planEdit(request.key(1), claim, withGroupError(request, claim.withFields ? renderAnswer : renderIds));
}

/** An option of XCLAIM with its value. */
function claimOptionAt(request: Request, index: number): Partial<Claim> | Failure {
  const word = index + 1 < request.count ? request.word(index) : '';
  if (word === 'lastid') {
    const lastId = idAt(request, index + 1);
    return lastId === undefined ? invalidId : { lastId };
  }

  if (!['idle', 'time', 'retrycount'].includes(word))
    return fail(`ERR Unrecognized XCLAIM option '${request.key(index).slice(0, 128)}'`);

  const value = counterAt(request, index + 1);
  if (value === undefined) return fail(`ERR Invalid ${word.toUpperCase()} option argument for XCLAIM`);
  if (word === 'retrycount') return { deliveries: value < 0 ? undefined : value };
  return word === 'time' ? { deliveredMs: value } : { idleMs: value, deliveredMs: undefined };
}

/** XAUTOCLAIM key group consumer ms start [COUNT count] [JUSTID] */
function planAutoClaim(request: Request): Plan {
  const idleMsMin = numberAt(request, 4);
  if (idleMsMin === undefined) return fail('ERR Invalid min-idle-time argument for XAUTOCLAIM');

  const first = boundAt(request, 5, 'start');
  if (typeof first !== 'string') return first;

  let countMax = claimedEntriesUsual;
  let withFields = true;
  for (let i = 6; i < request.count; i++) {
    const word = request.word(i);
    if (word === 'justid') withFields = false;
    else if (word === 'count' && i + 1 < request.count) {
      countMax = counterAt(request, ++i) ?? 0;
      if (countMax < 1 || numberAt(request, i)! > claimCountMax) return fail('ERR COUNT must be > 0');
    } else return syntaxError;
  }

  const does = {
    kind: 'claimNext',
    group: request.key(2),
    consumer: request.key(3),
    idleMsMin,
    withFields,
    first,
    countMax,
  } as const;
  return planEdit(request.key(1), does, withGroupError(request, withFields ? renderAnswer : renderClaimedIds));
}
