// Lets Node 20 run TypeScript, as later versions do: node --import ./scripts/strip-types.mjs FILE.ts
import { readFileSync } from 'node:fs';
import { register } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';

export async function load(url, context, nextLoad) {
  if (!url.endsWith('.ts')) return nextLoad(url, context);

  const { transformSync } = await import('rolldown/utils');
  const path = fileURLToPath(url);
  const { code, errors } = transformSync(path, readFileSync(path, 'utf8'), { tsconfig: false });
  if (errors.length > 0) throw errors[0];

  return { format: 'module', source: code, shortCircuit: true };
}

// Node loads this file again in the thread of the hooks.
if (isMainThread && !process.features.typescript) register(import.meta.url);
