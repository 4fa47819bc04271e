import { isNeverDue, type Job, parseSchedule } from '../../index.ts';
import type { Value } from '../appDocument.ts';
import type { Advice, Open, Reading } from '../fieldRow.ts';
import { singleValueAdvice } from './singleValues.ts';

export function readSchedule({ text, at }: Value, job: Open<Job>, { document }: Reading): Advice {
  if (!text) return singleValueAdvice;

  const parsed = parseSchedule(text);
  if (!parsed.ok) return `${parsed.error.charAt(0).toUpperCase()}${parsed.error.slice(1)}.`;
  if (isNeverDue(parsed.value)) document.warn(at, `${job.name} never runs, because no such date exists`);

  // Peers of version 0.3 know only the other name.
  job.schedule = text.replace(/^@annually$/i, '@yearly');
  return undefined;
}
