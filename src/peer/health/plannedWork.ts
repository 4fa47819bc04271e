import type { Condition } from '../../management/httpApi/index.ts';
import { isAboutPeer } from './table.ts';

export function isAboutPlannedWork({ kind }: Condition): boolean {
  return ['maintenance', 'maintenance-stopped', 'downtime'].includes(kind);
}

/** MAINT-6: whether the maintenance of a machine may have caused a condition, which then alerts no one. */
export function isExpectedDuring(all: readonly Condition[], condition: Condition): boolean {
  const has = (wanted: string): boolean => all.some(({ kind }) => kind === wanted);
  const maintained = all.filter(({ kind }) => kind === 'maintenance').map(({ subject }) => subject);
  if (maintained.length === 0 || has('maintenance-stopped')) return false;
  if (has('downtime')) return true;

  const isAboutOther = isAboutPeer(condition) && !maintained.includes(condition.subject.split('/')[0]!);
  return condition.severity !== 'critical' && !isAboutOther;
}
