import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { ReadableStream } from 'node:stream/web';
import busboy from 'busboy';

/** A form with files. */
export interface UploadForm {
  readonly fields: ReadonlyMap<string, string>;
  readonly files: ReadonlyMap<string, Buffer>;
}

/** Reads a form piece by piece: the peer serves others meanwhile. Undefined if the body is none, or breaks off. */
export async function uploadFormIn({ headers, body }: Request): Promise<UploadForm | undefined> {
  const fields = new Map<string, string>();
  const files = new Map<string, Buffer>();
  if (body === null) return undefined;
  try {
    const form = busboy({ headers: Object.fromEntries(headers) });
    form.on('field', (name, value) => fields.set(name, value));
    form.on('file', (name, file) => {
      const pieces: Buffer[] = [];
      file.on('data', (piece: Buffer) => pieces.push(piece)).on('end', () => files.set(name, Buffer.concat(pieces)));
      // The form has the same error.
      file.on('error', () => undefined);
    });

    await pipeline(Readable.fromWeb(body as ReadableStream), form);
    return { fields, files };
  } catch {
    return undefined;
  }
}
