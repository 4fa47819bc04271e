import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Problem } from '../../../management/autopilot/document/index.ts';
import type { AppPlan } from '../index.ts';
import { newService } from './defaults.ts';
import { commandLengthMax, problemsMax } from './limits.ts';
import { appNamePattern } from './readers/names.ts';

/**
 * Reads lines such as `web: npm start`. Each but `release` is a service, and only `web` gets requests. As on Heroku the
 * commands run in bash.
 */
export function parseProcfile(text: string): Result<AppPlan, readonly Problem[]> {
  const commands = new Map<string, string>();
  const problems: Problem[] = [];
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    if (/^\s*(#|\/\/|$)/.test(line)) continue;
    const [, given = '', command = ''] = /^([\w-]+)\s*:\s*(.*)$/s.exec(line.trim()) ?? [];
    const name = given.toLowerCase().replaceAll('_', '-');
    const problem = commands.has(name) ? `${given} is there twice. Remove one of them.` : problemOf(name, command);
    if (problem === undefined) commands.set(name, command);
    else problems.push({ line: index + 1, column: 1, text: problem });
  }

  const services = [...commands]
    .filter(([name]) => name !== 'release')
    .map(([name, command]) => ({ ...newService(name), command, path: name === 'web' ? '/' : '' }));
  if (problems.length > 0) return failure(problems.slice(0, problemsMax));
  if (services.length === 0)
    return failure([{ line: 1, column: 1, text: 'Nothing runs. Add a line such as web: npm start.' }]);
  return success({ services, jobs: [], prepare: commands.get('release') ?? '', shell: 'bash' });
}

function problemOf(name: string, command: string): string | undefined {
  if (command === '') return 'Write NAME: COMMAND, such as web: npm start.';
  if (!appNamePattern.test(name))
    return `Invalid name ${name}. Use up to 41 letters, digits and dashes, a letter first.`;
  return command.length > commandLengthMax ? `Use at most ${commandLengthMax} characters.` : undefined;
}
