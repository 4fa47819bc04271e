import type { Command, Option } from 'commander';
import { partOptions } from './partOptions.ts';

/** Adds the commands for the repository. `ofPeers`: the options that select a peer. */
export function addBackupCommands(program: Command, ofPeers: readonly Option[]): void {
  const add = (parent: Command, line: string, about: string): Command => {
    const command = parent.command(line).description(about);
    for (const option of ofPeers) command.addOption(option);
    return command;
  };
  const from = [
    '--from <address>',
    'the repository, if its address or login differs from that in the recovery file',
  ] as const;
  const bucketAt = [
    '--bucket-at <time>',
    'with the recovery file: read the bucket as it was at this time, or in the protected state with this id',
  ] as const;

  const backups = add(
    program,
    'backups',
    'Show when each part of the system was last saved and verified, and the times to which it can be restored.',
  )
    .option('--key <file>', 'read the repository with this recovery file, without a running system')
    .option(...from)
    .option(...bucketAt)
    .option('--bucket-states', 'with the recovery file: list the protected states of the bucket')
    .option('--json', 'print JSON')
    .action(async (options) => (await import('./backupList.ts')).listBackups(options));

  add(backups, 'now', 'back up all data, and wait until each backup has passed its test restore').action(
    async (options) => (await import('./backupNow.ts')).backUpNow(options),
  );

  add(backups, 'key', 'print the recovery file, without which no backup can be read').action(async (options) =>
    (await import('./recoveryFile.ts')).printRecoveryFile(options),
  );

  const restore = add(
    backups,
    'restore',
    'restore one database, kept folder, store or component, or all data into a new system',
  )
    .argument('[file]', 'the recovery file: restores all data, by default from the latest backups')
    .option(...from)
    .option(...bucketAt)
    .option('--system <id>', 'the system to restore, if several have written backups side by side')
    .option(
      '--allow-missing',
      'go on without parts whose backups are missing or damaged. Their applications stay stopped',
    )
    .action(async (file, options) => (await import('./backupsRestore.ts')).restoreBackups(file, options));
  for (const option of partOptions()) restore.addOption(option);
}
