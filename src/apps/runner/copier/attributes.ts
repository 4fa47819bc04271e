/** Extended attributes, which on Linux include ACLs. Node has no calls for them, so Perl makes those. */
import { spawnSync } from 'node:child_process';
import { type FileTree, textOf } from './fileTree.ts';
import { attributeBytesMax } from './limits.ts';

/** All three have one character for each byte. */
export interface Attribute {
  readonly path: string;
  readonly name: string;
  readonly value: string;
}

/** Gets a sentence about something that a copy lacks. */
export type OnLoss = (text: string) => void;

/** The number of `lsetxattr`. Those of `lgetxattr` and `llistxattr` are 3 and 6 higher. */
const setCalls: Partial<Record<NodeJS.Architecture, number>> = { x64: 189, arm64: 6, riscv64: 6 };

/** Each line of input and output is a row of hexadecimal fields. */
const prelude = `
my $set = 0 + shift;
sub fields { chomp; map { pack 'H*', $_ } split / /, $_, -1 }
sub row { print join(' ', map { unpack 'H*', $_ } @_), "\\n" }`;

/** The label of SELinux belongs to the machine. */
const readScript = `
my $buffer = "\\0" x 65536;
while (<STDIN>) {
  my ($file, $path) = fields;
  my $length = syscall($set + 6, $file, $buffer, 65536);
  next if $length <= 0;
  my @names = grep { $_ ne 'security.selinux' } split /\\0/, substr($buffer, 0, $length);
  for my $name (@names) {
    $length = syscall($set + 3, $file, $name, $buffer, 65536);
    row($path, $name, substr($buffer, 0, $length)) if $length >= 0;
  }
}`;

/** Prints the failures. A user attribute needs the permission to write. */
const writeScript = `
while (<STDIN>) {
  my ($file, $path, $name, $value) = fields;
  my $mode = (lstat $file)[2];
  my $isClosed = $name =~ /^user/ && !($mode & 0200);
  chmod $mode | 0200, $file if $isClosed;
  syscall($set, $file, $name, $value, length $value, 0) == 0 or row($path, $name, "$!");
  chmod $mode, $file if $isClosed;
}`;

export function readAttributes(tree: FileTree, paths: readonly string[], onLoss: OnLoss): readonly Attribute[] {
  const rows = paths.map((path) => [tree.pathOf(path).toString('latin1'), path]);

  return runScript(readScript, rows, onLoss).map(([path = '', name = '', value = '']) => ({ path, name, value }));
}

export function writeAttributes(tree: FileTree, attributes: readonly Attribute[], onLoss: OnLoss): void {
  const rows = attributes.map(({ path, name, value }) => [tree.pathOf(path).toString('latin1'), path, name, value]);

  for (const [path = '', name = '', reason = ''] of runScript(writeScript, rows, onLoss))
    onLoss(lossText({ path, name }, reason));
}

/** Returns the attributes of the entries that a tree has. An archive may name others, or lead through a link. */
export function attributesWithin(tree: FileTree, attributes: readonly Attribute[]): readonly Attribute[] {
  if (attributes.length === 0) return [];

  const paths = new Set(['.', ...Array.from(tree.walk(), ([path]) => path)]);
  return attributes.filter(({ path }) => paths.has(path));
}

export function lossText({ path, name }: Omit<Attribute, 'value'>, reason: string): string {
  return `the attribute ${textOf(name)} of ${textOf(path)} is not copied: ${reason}`;
}

function runScript(script: string, rows: readonly string[][], onLoss: OnLoss): readonly string[][] {
  if (rows.length === 0) return [];

  const call = process.platform === 'linux' ? setCalls[process.arch] : undefined;
  const input = rows
    .map((row) => `${row.map((field) => Buffer.from(field, 'latin1').toString('hex')).join(' ')}\n`)
    .join('');
  const options = { input, encoding: 'latin1', maxBuffer: 2 * attributeBytesMax } as const;
  const result = call === undefined ? undefined : spawnSync('perl', ['-e', prelude + script, String(call)], options);

  if (result?.status !== 0 || result.error !== undefined) {
    onLoss(
      `extended attributes and ACLs may be missing: copying them needs Linux and perl, and takes up to ${attributeBytesMax / 2 ** 20} MB`,
    );
    return [];
  }

  const lines = result.stdout.split('\n').slice(0, -1);
  return lines.map((line) => line.split(' ').map((field) => Buffer.from(field, 'hex').toString('latin1')));
}
