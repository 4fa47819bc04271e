import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');

/** Paths are relative to the checkout. */
interface Link {
  readonly from: string;
  readonly path: string;
  readonly anchor: string | undefined;
}

function read(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}

function filesIn(folder: string, pattern: RegExp): string[] {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => pattern.test(name) && !name.includes('node_modules')).map((name) => join(folder, name));
}

function proseOf(page: string): string {
  return read(page).replace(/^[ -]*```.*?^ *```/gms, '');
}

function linksIn(page: string): Link[] {
  const prose = proseOf(page).replace(/`[^`\n]*`/g, '');
  const found = prose.matchAll(/(?:\]\(|<img src=")(?!\w+:)([^\s)"#]*)(?:#([^\s)]+))?[)"]/g);

  return [...found].map(([, path, anchor]) => ({ from: page, path: path ? join(dirname(page), path) : page, anchor }));
}

/** Returns the pages that messages and comments name by their path. */
function mentionsIn(file: string): Link[] {
  const found = read(file).matchAll(/\b(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g);
  return [...found].map(([, path, anchor]) => ({ from: file, path, anchor }));
}

/** Returns the anchors that GitHub gives to the headings. */
function anchorsOf(page: string): string[] {
  const headings: string[] = proseOf(page).match(/(?<=^#+ ).*/gm) ?? [];
  const slugs = headings.map((text) =>
    text
      .toLowerCase()
      .replace(/[^\p{L}\d_ -]/gu, '')
      .replaceAll(' ', '-'),
  );

  return slugs.map((slug, i) => {
    const earlier = slugs.slice(0, i).filter((other) => other === slug).length;
    return earlier === 0 ? slug : `${slug}-${earlier}`;
  });
}

const pages = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  ...['docs', 'examples', 'bench/results'].flatMap((folder) => filesIn(folder, /\.md$/)),
];
const anchors = new Map(pages.map((page) => [page, anchorsOf(page)]));
/** Includes the links of conditions and operations, through the pages that are generated from them. */
const links = pages.flatMap(linksIn);
const mentions = [...filesIn('src', /(?<!\.test)\.ts$/), ...filesIn('docs', /\.(yaml|json)$/)].flatMap(mentionsIn);

function isBroken({ path, anchor }: Link): boolean {
  return anchor === undefined ? !existsSync(join(root, path)) : !anchors.get(path)?.includes(anchor);
}

test.each([
  ['pages', links],
  ['sources', mentions],
])('all links and anchors in %s resolve', (_kind, all) => {
  expect(all).not.toEqual([]);
  expect(all.filter(isBroken)).toEqual([]);
});

test('the package has the pages that guides and messages point to', () => {
  const packed: string[] = JSON.parse(read('package.json')).files;
  const isPacked = ({ path }: Link): boolean => packed.some((entry) => `${path}/`.startsWith(`${entry}/`));
  const ofManual = links.filter(({ from, path }) => /^docs\/(operate|reference)\//.test(from) && path.endsWith('.md'));

  expect([...ofManual, ...mentions].filter((link) => !isPacked(link))).toEqual([]);
});

test('each guide and reference page is within two links of the README', () => {
  const first = linksIn('README.md').map(({ path }) => path);
  const second = links.filter(({ from }) => first.includes(from)).map(({ path }) => path);
  const manual = pages.filter((page) => /^docs\/(operate|reference|program)\//.test(page));

  expect(manual.filter((page) => !first.includes(page) && !second.includes(page))).toEqual([]);
});

test.each([
  'deploy a Compose file',
  'find why it does not start',
  'add a domain',
  'undo a release',
  'restore one database',
  'replace a dead server',
  'what a crash can lose',
  'remove Selfman',
])('the README has the link "%s"', (task) => {
  expect(read('README.md')).toContain(`[${task}](`);
});
