import type { Answer, Command } from '../../../../store/command/index.ts';
import { scanRowsMax } from '../../limits.ts';
import type { Plan } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { rendererOf } from '../render.ts';
import { parseScanOptions } from '../scanOptions.ts';
import { textOfMember } from './scores.ts';

/** Small collections are returned whole, whatever the COUNT, as in Redis: some programs do not continue the scan. */
const smallMax = 128;
const placesMax = 2 ** 32;

/** SSCAN, HSCAN and ZSCAN. The cursor is a position among the elements, the same on every peer. */
export function planScanOf(request: Request, of: 'set' | 'hash' | 'sortedSet'): Plan {
  const options = parseScanOptions(request, 2, false);
  if ('kind' in options) return options;

  const { cursor } = options;
  const from = Math.min(cursor, placesMax - 1);
  const key = request.key(1);
  let rowsMax = Math.min(Math.max(options.count, smallMax), scanRowsMax);
  const page = (): Command => ({ kind: 'collectionRead', key, of, at: { kind: 'page', from, rowsMax } });

  // COUNT is only a hint. If that many elements are too large for one answer, the reply has fewer.
  const next = (answer: Answer): Command | undefined => {
    if (answer.kind !== 'error' || answer.problem !== 'tooLarge' || rowsMax === 1) return undefined;
    rowsMax = Math.ceil(rowsMax / 2);
    return page();
  };

  const renderReply = rendererOf('elements', (reply, answer) => {
    const isPast = cursor >= placesMax;
    const found = answer.elements.filter(({ name }) => !isPast && (options.glob?.matches(name) ?? true));
    reply.array(2);
    reply.bulkKey(String(isPast ? 0 : (answer.next ?? 0)));
    reply.array(of === 'set' ? found.length : 2 * found.length);

    for (const { name, value } of found) {
      reply.bulkKey(name);
      if (of === 'hash') reply.bulk(value);
      // In this reply a score is a string in both protocol versions.
      if (of === 'sortedSet') reply.bulkKey(textOfMember(value));
    }
  });

  return { kind: 'ask', command: page(), renderReply, next };
}
