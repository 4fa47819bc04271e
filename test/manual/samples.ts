import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, '../../docs/operate');
const guides = readdirSync(folder)
  .filter((name) => name.endsWith('.md'))
  .map((name) => join(folder, name));

const samplePattern = /(<!-- sample: (\S+) -->\n```console\n)(.*?)(?=^```)/gms;
const filePattern = /^```yaml\n# (\S+)\n(.*?)^```/gms;

/** A block of a guide with commands after `$ `, and their output. */
export interface Sample {
  readonly name: string;
  readonly guide: string;
  readonly text: string;
}

export function readSamples(): Sample[] {
  return guides.flatMap((guide) =>
    [...readFileSync(guide, 'utf8').matchAll(samplePattern)].map(([, , name, text]) => ({ name, guide, text })),
  );
}

export function writeSample({ name, guide, text }: Sample): void {
  const page = readFileSync(guide, 'utf8');
  writeFileSync(
    guide,
    page.replace(samplePattern, (block, head, found) => (found === name ? head + text : block)),
  );
}

/** Returns the YAML blocks of a guide that begin with their path in a comment. */
export function filesIn(guide: string): Record<string, string> {
  const blocks = readFileSync(join(folder, guide), 'utf8').matchAll(filePattern);
  return Object.fromEntries([...blocks].map(([, path, text]) => [path, text]));
}

/** These samples take minutes together, so a torment checks them. */
export function isLong(name: string): boolean {
  return name.startsWith('long/');
}
