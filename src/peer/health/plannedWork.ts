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

/** Whether an alert is about a peer that has its turn. After its reboot that peer needs a while to notice the problem again. */
export function isAboutMaintained(all: readonly Condition[], id: string): boolean {
  return isAboutPeer({ id }) && all.some(({ kind, subject }) => kind === 'maintenance' && id.endsWith(`/${subject}`));
}
