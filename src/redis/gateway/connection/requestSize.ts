import { commandBytesMax } from '../../../store/command/index.ts';
import { valueBytesMax } from '../../../store/state/index.ts';
import { argumentTextMax } from '../limits.ts';
import { type Failure, fail, tooLongValue } from '../plan.ts';
import type { Request } from '../protocol/request.ts';

/** Refuses a command that is too large for any cell, before it is sent. The errors of a bulk load must name their keys. */
export function refuseSize(size: number, request: Request): Failure | undefined {
  if (size <= valueBytesMax) return undefined;
  if (request.longest > valueBytesMax) return tooLongValue;
  if (size <= commandBytesMax) return undefined;

  const key = request
    .key(1)
    .slice(0, argumentTextMax)
    .replaceAll(/[\r\n]/g, ' ');
  return fail(
    `ERR command is larger than ${commandBytesMax} bytes. Send fewer or smaller values per command for key '${key}'`,
  );
}
