import type { DataReport, Finding } from '../../../management/httpApi/index.ts';

/** Returns the state of a database or a folder in a few words. Data that is about to be replaced is not `ok`. */
export function stateOfData({ state, problem, restore, isConverting, isAsleep }: DataReport): Finding {
  const severity = state === 'unavailable' ? 'bad' : 'warn';

  if (restore?.state === 'running') return { severity, text: `a restore on peer ${restore.peer} is replacing it` };
  if (isConverting) return { severity, text: 'it is becoming a volume' };
  if (problem !== '') return { severity, text: problem };

  return { severity: state === 'ok' ? 'good' : severity, text: isAsleep ? 'asleep' : state };
}
