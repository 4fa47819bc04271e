import { assert, must } from '../../base/index.ts';
import type { AnyPort } from '../port.ts';
import { signatureOf } from './signature.ts';

/** A selection as the runtime stores it. */
export interface Selection {
  readonly isRequest: boolean;
  readonly slot: number;
  readonly event: string;
  readonly field: string;
  readonly value: unknown;
}

export function selectionOf(
  type: AnyPort,
  select: { readonly event: string; readonly field: string; readonly value: unknown },
  where: () => string,
): Selection {
  const { requests, indications } = signatureOf(type);
  const { event, field, value } = select;
  const request = requests.slots.get(event);
  const indication = indications.slots.get(event);
  assert(
    request === undefined || indication === undefined,
    () => `${where()} selects ${event}, which ${type.name} has both as a request and as an indication`,
  );

  const slot = must(request ?? indication, () => `${where()} selects ${event}, which ${type.name} does not have`);
  return { isRequest: request !== undefined, slot, event, field, value };
}
