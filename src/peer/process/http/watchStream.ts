import type { Bytes, Key } from '../../../foundation/base/index.ts';
import { bytesOfKey } from '../../../foundation/base/index.ts';
import type { Change, Watch } from '../../../sdk/client/index.ts';

/**
 * The changes of a watch as server-sent events. The id of an event is a resume token: a client reconnects with the last
 * one (`Last-Event-ID`) and continues after it. Changes are fetched as the client reads them.
 * An event named `begun` is not a change and only has a new token. It comes first, and again after each `quietMs`
 * without changes, because old tokens expire.
 */
export function watchStream(watch: Watch<Bytes, Bytes>, quietMs: number): ReadableStream<Uint8Array> {
  const changes = watch[Symbol.asyncIterator]();
  const encoder = new TextEncoder();
  const begun = (): Uint8Array => encoder.encode(`id: ${watch.token}\nevent: begun\ndata: {}\n\n`);
  return new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(begun()),
    async pull(controller) {
      const quiet = setInterval(() => {
        // Skipped while the client does not read.
        if ((controller.desiredSize ?? 0) > 0) controller.enqueue(begun());
      }, quietMs);

      const { done, value } = await changes.next().finally(() => clearInterval(quiet));
      if (done) return controller.close();

      // A final error ends the stream. The client reconnects and gets the error as the response.
      if (!value.ok) return controller.error(new Error(value.error.message));

      const { resume, ...change } = value.value;
      controller.enqueue(encoder.encode(`id: ${resume}\ndata: ${JSON.stringify(spelledChange(change))}\n\n`));
    },
    cancel: () => watch.close(),
  });
}

/** The new values of a watch as server-sent events. Proxies close a silent stream, so a comment follows each `quietMs`. */
export function valueEvents<T>(
  watch: Watch<string, T>,
  reportOf: (value: T) => unknown,
  quietMs: number,
): ReadableStream<Uint8Array> {
  const changes = watch[Symbol.asyncIterator]();
  const encoder = new TextEncoder();
  return new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(encoder.encode('retry: 1000\n\n')),
    async pull(controller) {
      const quiet = setInterval(() => {
        if ((controller.desiredSize ?? 0) > 0) controller.enqueue(encoder.encode(':\n\n'));
      }, quietMs);
      try {
        for (;;) {
          const { done, value } = await changes.next();
          if (done) return controller.close();
          if (!value.ok) return controller.error(new Error(value.error.message));
          if (value.value.kind !== 'put') continue;
          return controller.enqueue(encoder.encode(`data: ${JSON.stringify(reportOf(value.value.value))}\n\n`));
        }
      } finally {
        clearInterval(quiet);
      }
    },
    cancel: () => watch.close(),
  });
}

function spelledChange(change: Omit<Change<Bytes, Bytes>, 'resume'>): object {
  const one = change as Change<Bytes, Bytes>;
  switch (one.kind) {
    case 'put':
      return { kind: one.kind, ...spelled('key', one.key), ...spelled('value', one.value), version: one.version };
    case 'locked':
      return { kind: one.kind, ...spelled('key', one.key), by: one.by };
    case 'released':
      return { kind: one.kind, ...spelled('key', one.key) };
    case 'edited':
    case 'deleted':
    case 'expired':
      return { kind: one.kind, ...spelled('key', one.key), version: one.version };
    case 'cleared':
    case 'missed':
      return { kind: one.kind, ...spelledBound('from', one.bounds.from), ...spelledBound('to', one.bounds.to) };
  }
}

function spelledBound(name: string, bound: Key | undefined): object {
  return bound === undefined ? {} : spelled(name, bytesOfKey(bound));
}

/** UTF-8 as a string, other bytes in base64 in a field with `64` in its name, as in an export. */
function spelled(name: string, bytes: Bytes): object {
  const buffer = Buffer.from(bytes);
  const text = buffer.toString('utf8');
  return Buffer.from(text).equals(buffer) ? { [name]: text } : { [`${name}64`]: buffer.toString('base64') };
}
