import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { consoleSecurityPolicy } from '../../../management/httpApi/index.ts';
import { reply } from './operation.ts';

const folder = new URL('../../../web/console/', import.meta.url);

/** The files of the console and their content types, by their paths. */
const files = {
  '/': ['index.html', 'text/html'],
  '/page.css': ['bundle/page.css', 'text/css'],
  '/page.js': ['bundle/page.js', 'text/javascript'],
} as const;

export const pagePaths = Object.keys(files) as readonly (keyof typeof files)[];

export async function pageFile(path: keyof typeof files): Promise<Response> {
  const [name, type] = files[path];
  const file = new URL(name, folder);
  if (!existsSync(file))
    return reply('This program was bundled without the page. Open the page of another peer, or /status.', 404);
  const headers = { 'content-type': `${type}; charset=utf-8`, 'content-security-policy': consoleSecurityPolicy };
  return new Response(await readFile(file), { headers });
}
