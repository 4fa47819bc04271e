import type { AppPlan } from '../../index.ts';
import type { Advice, Open, OpenService } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';

/** Returns undefined for a text that is neither true nor false. */
export function flagIn({ text = '' }: FieldValue): boolean | undefined {
  if (/^(true|yes|on)$/i.test(text)) return true;

  return /^(false|no|off)$/i.test(text) ? false : undefined;
}

export const flagAdvice = 'Use true or false.';

export function readPlainHttp(value: FieldValue, service: OpenService): Advice {
  const isAllowed = flagIn(value);
  if (isAllowed) service.allowsPlainHttp = true;

  return isAllowed === undefined ? flagAdvice : undefined;
}

export function readCopies({ entries }: FieldValue, plan: Open<Pick<AppPlan, 'copies'>>): Advice {
  const flags = new Map(entries?.map(([key, value]) => [key, flagIn(value)]));
  const isValid = [...flags].every(([key, flag]) => ['public', 'online'].includes(key) && flag !== undefined);
  if (entries === undefined || !isValid) return 'Write public, online or both, such as { online: true }.';

  plan.copies = { isPublic: flags.get('public') || undefined, isOnline: flags.get('online') || undefined };
  return undefined;
}
