import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../fixtures/checkout.ts';
import type { startWorld } from './tutorialWorld.ts';

/** A block of code in a guide. */
export interface Block {
  readonly language: string;
  /** The comment in its first line: the path of a file, or the place at which its commands run. */
  readonly heading: string | undefined;
  readonly body: string;
}

/** Returns the blocks of a page of `docs/operate`, from one heading up to another or to the end. */
export function blocksOf(page: string, from: string, to?: string): readonly Block[] {
  const text = readFileSync(join(root, 'docs/operate', page), 'utf8');
  const part = text.slice(text.indexOf(`\n## ${from}\n`), to === undefined ? undefined : text.indexOf(`\n## ${to}\n`));
  const found = [...part.matchAll(/^```(\w+)\n(?:(?:#|\/\/) (.*)\n)?([\s\S]*?)\n```$/gm)];
  if (found.length === 0) throw new Error(`${page} has no blocks after "${from}".`);

  return found.map(([, language, heading, body]) => ({ language: language!, heading, body: body! }));
}

/** Returns the blocks of the tutorial from a heading on, with the addresses of the test's outside services. */
export function tutorialBlocks(from: string, world: Awaited<ReturnType<typeof startWorld>>): readonly Block[] {
  return blocksOf('tutorial.md', from).map((block) => ({
    ...block,
    body: block.body
      .replace(/https:\S+s3\.example\.org\S+/, world.repository)
      .replaceAll('https://example.org', world.receiver),
  }));
}
