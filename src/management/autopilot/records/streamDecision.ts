import type { ActionOf } from '../action.ts';
import { percent } from '../figures.ts';
import type { Figures } from '../reasons.ts';

type StreamAction = ActionOf<'reassign' | 'seed' | 'admit'>;

const verbs = { ingest: 'ingests', coordinator: 'coordinates', copy: 'stores a copy' } as const;

export function textOfStreamAction(action: StreamAction): string {
  const stream = `stream ${action.stream}`;
  if (action.kind === 'reassign') return `${stream}: ${action.to} ${verbs[action.role]} instead of ${action.from}`;
  if (action.kind === 'seed')
    return `${stream}: the number of origin slots is ${action.after} instead of ${action.before}`;
  if (action.offered === 0) return `${stream}: new viewers are refused`;
  return `${stream}: new viewers get ${action.offered} of ${action.renditions} renditions`;
}

export function causeOfStreamAction(
  action: StreamAction,
  { lost, late = 0, most = 0, used = 0, tightens }: Figures,
): string {
  if (action.kind === 'seed')
    return action.after > action.before
      ? `${(100 * late).toFixed(1)} % of the pieces were late, and the goal is ${percent(most)}`
      : `at most ${percent(most)} of the pieces were late for a minute`;

  if (action.kind === 'admit')
    return tightens
      ? `${action.peer} used ${percent(used)} of its egress budget`
      : `all peers used less than half of their egress budget for a minute`;

  if (lost) return `${action.from} does not answer any more`;
  if (action.role === 'coordinator') return `${action.from} ingests the stream`;
  return `${action.from} cannot ${action.role === 'ingest' ? 'run ffmpeg' : 'store the file'}`;
}
