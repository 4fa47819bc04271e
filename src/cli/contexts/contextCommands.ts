import type { Command } from 'commander';
import { projectContextFile } from '../connection/chosenContext.ts';

export function addContextCommands(program: Command): void {
  const context = program
    .command('context')
    .description('Show the systems for which this machine has a login. A star marks the one that commands use here.')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./contexts.ts')).listContexts(options));

  context
    .command('use <name>')
    .description('Send the following commands to this system.')
    .option('--project', `only those in this folder: write the name to ${projectContextFile}`)
    .action(async (name, options) => (await import('./contexts.ts')).useContext(name, options));

  context
    .command('remove <name>')
    .description('Delete the login of a system from this machine.')
    .action(async (name) => (await import('./contexts.ts')).removeContext(name));
}
