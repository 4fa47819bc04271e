import { priorityMax } from '../../index.ts';
import type { Advice } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';

export function readPriority({ text = '' }: FieldValue, plan: { priority?: number | undefined }): Advice {
  const priority = /^[+-]?\d{1,3}$/.test(text) ? Number(text) : Number.NaN;
  if (!(Math.abs(priority) <= priorityMax)) return `Use a whole number from -${priorityMax} to ${priorityMax}.`;

  plan.priority = priority;
  return undefined;
}
