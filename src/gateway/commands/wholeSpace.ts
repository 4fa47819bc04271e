import { type Key, keyAfter, type Range } from '../../base/index.ts';
import type { Answer, Command } from '../../command/index.ts';
import { rangeRowsMax } from '../../state/index.ts';
import { keysBytesMax } from '../limits.ts';
import { noCommand, type Plan } from '../plan.ts';
import { rendererOf } from './render.ts';

// The keys of an application have no cells of their own, so they are counted and deleted page by page.

const notQueued = noCommand('ERR this command is not allowed inside a transaction of an application');

/** The command that lists keys of a range, without their values. */
export function keysOf({ from, to }: Range, rowsMax: number): Command {
  return { kind: 'range', from, to, rowsMax, bytesMax: keysBytesMax, isDown: false, withValues: false };
}

function pageFrom(from: Key): Command {
  return keysOf({ from, to: undefined }, rangeRowsMax);
}

/** DBSIZE of the store of an application. */
export function countAll(isQueued: boolean): Plan {
  if (isQueued) return notQueued;
  let count = 0;
  const next = (answer: Answer): Command | undefined => {
    if (answer.kind !== 'rows') return undefined;
    count += answer.rows.length;
    const last = answer.rows.at(-1);
    return answer.more && last !== undefined ? pageFrom(keyAfter(last.key)) : undefined;
  };
  const renderReply = rendererOf('rows', (reply) => reply.integer(count));
  return { kind: 'ask', command: pageFrom(''), renderReply, next };
}

/** FLUSHDB of the store of an application. */
export function deleteAll(isQueued: boolean): Plan {
  if (isQueued) return notQueued;
  const next = (answer: Answer): Command | undefined => {
    if (answer.kind === 'integer') return pageFrom('');
    if (answer.kind !== 'rows' || answer.rows.length === 0) return undefined;
    return { kind: 'delete', keys: answer.rows.map(({ key }) => key) };
  };
  const renderReply = rendererOf('rows', (reply) => reply.ok());
  return { kind: 'ask', command: pageFrom(''), renderReply, next };
}
