import { posix } from 'node:path';
import type { ImageSource } from '../../service/index.ts';
import { imageSourceSchema } from './containerSchema.ts';

export const imageAdvice = 'Use a name such as nginx:1.27, or oci-archive:FILE with a file of the application.';

/** Returns undefined if the text names no image. */
export function parseImage(text: string): ImageSource | undefined {
  const [, format, path] = /^(oci-archive|docker-archive):(.+)$/.exec(text) ?? [];
  const source =
    path === undefined
      ? { kind: 'registry', reference: text }
      : { kind: 'archive', format, path: posix.normalize(path) };

  return imageSourceSchema.safeParse(source).data;
}
