import { parseInteger } from '../../../../store/command/index.ts';
import { bitOffsetMax } from '../../limits.ts';
import { fail } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';

export const invalidOffset = fail('ERR bit offset is not an integer or out of range');

/** An argument as the position of a bit. With the `width` of a field, `#n` is the position of the n-th field. */
export function bitOffsetAt(request: Request, index: number, width?: number): number | undefined {
  const view = request.view(index);
  const isScaled = width !== undefined && view[0] === 0x23;
  const given = parseInteger(isScaled ? view.subarray(1) : view);
  if (given === undefined) return undefined;
  const offset = Number(given) * (isScaled ? width : 1);
  return offset >= 0 && offset <= bitOffsetMax ? offset : undefined;
}
