import type { Command } from 'commander';

/**
 * Makes `backup FILE` point to `backups` if the file is named like a subcommand of that. The file is still written,
 * because scripts may use such a name.
 */
export function addBackupsHint(backup: Command): void {
  backup.hook('preAction', () => printHint(backup));
  backup.configureOutput({
    outputError: (message, write) => {
      write(message);
      printHint(backup);
    },
  });
}

function printHint({ parent, args: [file] }: Command): void {
  const backups = parent?.commands.find((command) => command.name() === 'backups');
  if (!backups?.commands.some((command) => command.name() === file)) return;

  console.error(`Did you mean selfman backups ${file}? selfman backup saves only the store, to a file named ${file}.`);
}
