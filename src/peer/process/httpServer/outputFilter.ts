import type { MiddlewareHandler } from 'hono';
import { jsonWithoutProgramOutput } from '../../../management/httpApi/index.ts';
import { mayReadLogs, type Operation } from '../http/index.ts';

/** Whether the role `read` gets reports from an operation. Keys and values are passed on as they are. */
export function isReport({ route, role, keys }: Operation): boolean {
  return role === 'read' && route.startsWith('GET ') && (keys === undefined || keys === 'all');
}

/** Removes the output of programs from reports in JSON, unless the user may read logs. */
export const outputFilter: MiddlewareHandler = async (context, next) => {
  await next();

  const { body, headers, status } = context.res;
  const isJson = /^(application\/json|text\/event-stream)/.test(headers.get('content-type') ?? '');
  if (body === null || !isJson || mayReadLogs(context)) return;

  const filtered = body.pipeThrough(new TextDecoderStream()).pipeThrough(lineFilter());
  context.res = new Response(filtered.pipeThrough(new TextEncoderStream()), { status, headers });
  context.res.headers.delete('content-length');
};

/** No string of JSON spans lines, and each event ends with one. */
function lineFilter(): TransformStream<string, string> {
  let rest = '';

  return new TransformStream({
    transform(chunk, output) {
      const text = rest + chunk;
      const end = text.lastIndexOf('\n') + 1;
      rest = text.slice(end);
      output.enqueue(jsonWithoutProgramOutput(text.slice(0, end)));
    },
    flush: (output) => output.enqueue(jsonWithoutProgramOutput(rest)),
  });
}
