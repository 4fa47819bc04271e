import { dirname, join } from 'node:path';
import { parseSync } from 'oxc-parser';
import {
  bundled,
  enteredByFile,
  environments,
  fileLinesMax,
  fullyLayered,
  functionLinesMax,
  importableEnvironments,
  layerOf,
  onlyFrom,
  packageOf,
} from './layers.ts';

export interface Violation {
  readonly rule: string;
  readonly path: string;
  readonly text: string;
}

interface Tree {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

type Report = (rule: string, text: string) => void;

/** Globals that pure packages must not use: they are nondeterministic or belong to one platform. */
const impureNames = new Set([
  ...[
    'Date',
    'Temporal',
    'Promise',
    'Intl',
    'WeakRef',
    'FinalizationRegistry',
    'Atomics',
    'SharedArrayBuffer',
    'globalThis',
    'global',
  ],
  ...['process', 'console', 'Buffer', 'performance', 'crypto', 'fetch', 'TextEncoder'],
  ...[
    'setTimeout',
    'setInterval',
    'setImmediate',
    'clearTimeout',
    'clearInterval',
    'queueMicrotask',
    'structuredClone',
  ],
]);
const vagueNames = /(utils?|common|helpers?|manager|misc)\.ts$/i;

/** Returns the architecture rules that one file of `src/` violates. */
export function check(path: string, source: string): Violation[] {
  const violations: Violation[] = [];
  const report: Report = (rule, text) => void violations.push({ rule, path, text });
  const pkg = packageOf(path);
  const needsOwnLayer = fullyLayered.some((folder) => path.startsWith(`src/${folder}/`));
  if (pkg === undefined || (needsOwnLayer && dirname(path) !== `src/${pkg}`))
    report('package', 'the file is in no package: add its folder to test/architecture/layers.ts');
  checkName(path, report);
  const isTest = path.endsWith('.test.ts');
  const { program, comments, errors } = parseSync(path, source);
  const code = withoutComments(source, comments);
  const lines = linesIn(code);
  if (lines > fileLinesMax) report('file length', `${lines} lines, the limit is ${fileLinesMax}`);
  for (const error of errors) report('syntax', error.message);
  const environment = environments[pkg ?? ''] ?? 'pure';
  walk(program as unknown as Tree, (tree, parent) => {
    checkImport(path, pkg, isTest, tree, report);
    checkPacking(code, tree, parent, report);
    if (isTest) return;
    checkShape(code, tree, report);
    if (environment === 'pure' || environment === 'promises') checkPurity(environment, tree, parent, report);
  });
  return violations;
}

/** Replaces comments by spaces, so that all offsets stay. */
function withoutComments(source: string, comments: readonly Pick<Tree, 'start' | 'end'>[]): string {
  let code = '';
  for (const { start, end } of comments)
    code += source.slice(code.length, start) + source.slice(start, end).replace(/./g, ' ');
  return code + source.slice(code.length);
}

function linesIn(code: string): number {
  return code.split('\n').filter((line) => line.trim() !== '').length;
}

/** Refuses the idioms that only pack several steps into one line. */
function checkPacking(code: string, tree: Tree, parent: Tree | undefined, report: Report): void {
  const argument = unwrapped(tree['argument']);
  if (tree.type === 'SpreadElement' && parent?.type === 'ObjectExpression' && argument?.type === 'ObjectExpression')
    report('literal spread', 'write the fields without ...{ }');
  if (tree.type === 'ReturnStatement' && argument?.['operator'] === 'void')
    report('return void', 'write the step and the return as two statements');
  if (tree.type !== 'VariableDeclarator' && tree.type !== 'AssignmentExpression') return;

  const target = unwrapped(tree['id'] ?? tree['left']);
  const value = unwrapped(tree['init'] ?? tree['right']);
  if (target?.type !== 'ArrayPattern' || value?.type !== 'ArrayExpression') return;

  const elementsOf = (list: Tree): string[] =>
    (list['elements'] as (Tree | null)[])
      .map((one) => (one ? code.slice(one.start, one.end).replaceAll('!', '') : ''))
      .sort();
  const isSwap = elementsOf(target).join() === elementsOf(value).join();
  const readsIterable = elementsOf(value).some((text) => text.startsWith('...'));
  if (!isSwap && !readsIterable) report('tuple assignment', 'give each assignment a statement of its own');
}

/** Returns an expression without its parentheses and type assertions. */
function unwrapped(node: unknown): Tree | undefined {
  const tree = (node ?? undefined) as Tree | undefined;
  const isWrapper = /^(Parenthesized|TSAs|TSSatisfies)Expression$/.test(tree?.type ?? '');
  return isWrapper ? unwrapped(tree!['expression']) : tree;
}

function checkName(path: string, report: Report): void {
  const name = path.split('/').at(-1)!;
  if (!/^[a-z][a-zA-Z0-9]*(\.test)?\.ts$/.test(name)) report('file name', 'name the file by one noun in camelCase');
  if (vagueNames.test(name)) report('file name', 'the name is too vague: name the file after its job');
}

function checkImport(path: string, pkg: string | undefined, isTest: boolean, tree: Tree, report: Report): void {
  const source = importedFrom(tree);
  if (source === undefined || pkg === undefined) return;
  const environment = environments[pkg] ?? 'pure';
  if (!source.startsWith('.')) {
    if (!isTest && environment !== 'node' && !bundled.includes(pkg))
      report('external import', `${source}: only packages whose allowed environment is node may import it`);
    return;
  }
  if (!source.endsWith('.ts')) report('import', `${source}: import paths must end in .ts`);
  const target = join(dirname(path), source);
  const other = packageOf(target);
  if (other === undefined || other === pkg) return;
  const allowed = onlyFrom[other];
  if (allowed !== undefined && !allowed.includes(pkg) && !isTest)
    report('restricted package', `${source}: only ${allowed} may import ${other}`);
  if (layerOf(other) >= layerOf(pkg) && !isTest)
    report('layer', `${source}: ${pkg} may import only from lower layers, and ${other} is not in one`);
  const otherEnvironment = environments[other] ?? 'pure';
  if (!importableEnvironments[environment].includes(otherEnvironment) && !isTest)
    report('allowed environment', `${source}: a ${environment} package may not import a ${otherEnvironment} package`);
  if (target !== `src/${other}/index.ts` && !enteredByFile.includes(other) && !isTest)
    report('entry point', `${source}: import ${other} through its entry point, index.ts`);
}

function importedFrom(tree: Tree): string | undefined {
  const isImport =
    tree.type === 'ImportDeclaration' ||
    tree.type === 'ExportNamedDeclaration' ||
    tree.type === 'ExportAllDeclaration' ||
    tree.type === 'ImportExpression';
  const source = isImport ? (tree['source'] as { value?: string } | null) : null;
  return source?.value;
}

function checkShape(code: string, tree: Tree, report: Report): void {
  if (tree.type === 'ExportDefaultDeclaration') report('default export', 'use a named export');
  const isNamespace = tree.type === 'TSModuleDeclaration' && tree['declare'] !== true;
  if (tree.type === 'TSEnumDeclaration' || isNamespace)
    report('erasable', 'enums and namespaces are not erasable syntax');
  if (!/^(FunctionDeclaration|FunctionExpression|ArrowFunctionExpression)$/.test(tree.type)) return;
  const lines = linesIn(code.slice(tree.start, tree.end));
  if (lines > functionLinesMax) report('function length', `${lines} lines, the limit is ${functionLinesMax}`);
}

function checkPurity(environment: 'pure' | 'promises', tree: Tree, parent: Tree | undefined, report: Report): void {
  const mayPromise = environment === 'promises';
  if (tree.type === 'AwaitExpression' && !mayPromise)
    report('await', 'pure packages may not use async or await: handlers run to completion');
  if (tree['async'] === true && !mayPromise)
    report('await', 'pure packages may not use async or await: handlers run to completion');
  if (tree.type === 'MemberExpression' && memberName(tree) === 'Math.random') report('impure', 'Math.random');
  if (tree.type !== 'Identifier' || !isReference(tree, parent)) return;
  const name = tree['name'] as string;
  if (impureNames.has(name) && !(mayPromise && name === 'Promise')) report('impure', name);
}

/** Whether an identifier refers to a value, and is not a property name, a type or a label. */
function isReference(tree: Tree, parent: Tree | undefined): boolean {
  if (parent === undefined) return true;
  if (parent.type === 'MemberExpression') return parent['object'] === tree || parent['computed'] === true;
  if (/^(Property|PropertyDefinition|MethodDefinition|TSPropertySignature|TSMethodSignature)$/.test(parent.type)) {
    return parent['value'] === tree && parent['shorthand'] !== true;
  }
  return !/^(TSTypeReference|TSQualifiedName|ImportSpecifier|ExportSpecifier|LabeledStatement)$/.test(parent.type);
}

function memberName(tree: Tree): string {
  const name = (part: unknown): string => (part as { name?: string }).name ?? '';
  return `${name(tree['object'])}.${name(tree['property'])}`;
}

function walk(tree: Tree, visit: (tree: Tree, parent: Tree | undefined) => void, parent?: Tree): void {
  visit(tree, parent);
  for (const value of Object.values(tree)) {
    for (const child of Array.isArray(value) ? value : [value]) {
      if (child !== null && typeof child === 'object' && 'type' in child) walk(child as Tree, visit, tree);
    }
  }
}
