import type { Value } from '../appDocument.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import { isWithin } from '../paths.ts';
import { singleValueAdvice } from './singleValues.ts';

export function readRoot({ text }: Value, service: OpenService): Advice {
  service.kind = 'files';
  if (!text) return singleValueAdvice;

  service.folder = text.replace(/^\.\//, '').replace(/\/$/, '') || '.';
  return isWithin(service.folder) ? undefined : 'Use a folder of the application, such as ./public.';
}

export function readFallback({ text }: Value, service: OpenService): Advice {
  if (!text) return singleValueAdvice;

  service.fallback = text.replace(/^\//, '');
  return isWithin(service.fallback) ? undefined : 'Use a file of the site, such as index.html.';
}
