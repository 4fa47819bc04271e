import type { ActionOf } from '../action.ts';
import { seconds, size } from '../figures.ts';
import type { Figures } from '../reasons.ts';

export function textOfThrottle({ app, service, client, reason }: ActionOf<'throttle'>): string {
  if (reason === 'connections') return `the ingress refuses further connections from ${client}`;

  const requests = reason === 'share' ? `requests from ${client} above its fair share` : `requests from ${client}`;
  return `application ${app}: ${service} refuses ${requests}`;
}

export function causeOfThrottle({ reason }: ActionOf<'throttle'>, evidence: Figures): string {
  const of = (name: string): number => Math.round(evidence[name] ?? 0);

  switch (reason) {
    case 'share':
      return `an instance is saturated: its responses took ${of('latencyMs')} ms instead of ${of('usualMs')} ms`;
    case 'slow':
      return `that client holds ${of('stuck')} requests at an instance by sending or reading slowly`;
    case 'connections':
      return `that client has ${of('connections')}, and file descriptors are scarce`;
    case 'rate':
      return `they exceed a rate limit of ${of('requests')} in ${seconds(of('periodMs'))}`;
    case 'body':
      return `their bodies are larger than ${size(of('bytesMax'))}`;
  }
}
