import { execFileSync } from 'node:child_process';

/** Runs lines of shell in a network namespace, and returns their output. Throws at the first line that fails. */
export function configure(namespace: string, lines: readonly string[]): string {
  return execFileSync('ip', ['netns', 'exec', namespace, 'sh', '-ec', lines.join('\n')], { encoding: 'utf8' });
}
