import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { transformSync } from 'rolldown/utils';
import { hangMs } from '../fixtures/hangLimit.ts';

const root = resolve(import.meta.dirname, '../..');

/** A program in a page. Its mark is the comment in front of it: `test: NAME` if a test runs it, `from: FILE` if it is part of an example. */
export interface Block {
  readonly how: 'test' | 'from' | 'part' | undefined;
  readonly what: string;
  readonly code: string;
  /** In TypeScript. */
  readonly isTyped: boolean;
}

export function blocksIn(page: string): Block[] {
  const text = readFileSync(join(root, page), 'utf8');
  const found = text.matchAll(/(?:<!-- (test|from|part)(?:: (\S+))? -->\s*)?```([jt]s)\n([\s\S]*?)```/g);
  return [...found].map(([, how, what = '', language, code = '']) => ({
    how: how as Block['how'],
    what,
    code,
    isTyped: language === 'ts',
  }));
}

/** The program of a block that a test runs: it begins with the part that stands before it in the page, if there is one. */
export function programIn(page: string, name: string): string {
  const blocks = blocksIn(page);
  const at = blocks.findIndex(({ how, what }) => how === 'test' && what === name);
  if (at === -1) throw new Error(`${page} has no block marked "test: ${name}"`);
  const shared = blocks.slice(0, at).find(({ how }) => how === 'part');
  return (shared?.code ?? '') + blocks[at]!.code;
}

/** The same in JavaScript, without its types. */
export function scriptIn(page: string, name: string): string {
  const program = programIn(page, name);
  if (blocksIn(page).every(({ isTyped }) => !isTyped)) return program;
  const { code, errors } = transformSync('block.ts', program);
  if (errors.length > 0) throw errors[0];
  return code;
}

/** A page of the manual, as in `program/store`. */
export function readGuide(guide: string): string {
  return readFileSync(join(root, `docs/${guide}.md`), 'utf8');
}

/** Runs a block of a guide as a program of this package, which may import itself by name: what it printed. */
export function runBlock(guide: string, name: string): string {
  const folder = join(root, '.cache', `guide-${guide.replaceAll('/', '-')}-${name}`);
  mkdirSync(folder, { recursive: true });
  try {
    writeFileSync(join(folder, 'block.mjs'), scriptIn(`docs/${guide}.md`, name));
    return execFileSync(process.execPath, ['block.mjs'], { cwd: folder, encoding: 'utf8', timeout: hangMs });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Runs the text of a program that connects to the store at `url`, which it gets as `REDIS_URL`. Returns its output. */
export async function runClient(script: string, url: string): Promise<string> {
  const options = { cwd: root, env: { ...process.env, REDIS_URL: url }, timeout: hangMs };
  return (await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script], options)).stdout;
}
