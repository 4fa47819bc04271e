import type { ActionOf } from '../action.ts';
import { size } from '../figures.ts';
import type { Figures } from '../reasons.ts';

type ResourceAction = ActionOf<'relieve' | 'evict' | 'sleep' | 'wake' | 'dns' | 'maintenance'>;

export function textOfResourceAction(action: ResourceAction): string {
  switch (action.kind) {
    case 'relieve':
      return `application ${action.app}: ${action.instance} moves from ${action.peer} to ${action.to}`;
    case 'evict':
      return `application ${action.app}: ${action.instance} on ${action.peer} is stopped`;
    case 'sleep':
      return `application ${action.app} falls asleep`;
    case 'wake':
      return `application ${action.app} wakes`;
    case 'dns':
      return `the address ${action.address} of ${action.peer} ${action.change === 'add' ? 'enters' : 'leaves'} DNS`;
    case 'maintenance':
      return `the machine of ${action.peer} is updated`;
  }
}

export function causeOfResourceAction(action: ResourceAction, evidence: Figures): string {
  switch (action.kind) {
    case 'relieve':
      return causeOfRelief(action, evidence);
    case 'evict':
      return `${action.favoured} has a higher priority, and needs its ${size(evidence['bytes'] ?? 0)} of memory`;
    case 'sleep':
      return `it has had no client for ${timeText(evidence['afterMs'] ?? 0)}`;
    case 'wake':
    case 'dns':
    case 'maintenance':
      return action.reason;
  }
}

function causeOfRelief({ peer }: ActionOf<'relieve'>, evidence: Figures): string {
  const { bytes = 0, availableBytes = 0, totalBytes = 0, growthPerMinute = 0 } = evidence;
  const growth = growthPerMinute > 0 ? `, its instances grow by ${size(growthPerMinute)} a minute` : '';

  return `${peer} has ${size(Math.max(0, availableBytes))} of ${size(totalBytes)} left${growth}, and this one uses ${size(bytes)}`;
}

function timeText(ms: number): string {
  return ms < 120_000 ? `${Math.round(ms / 1_000)} s` : `${Math.round(ms / 60_000)} minutes`;
}
