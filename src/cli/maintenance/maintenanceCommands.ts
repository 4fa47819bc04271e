import type { Command, Option } from 'commander';

export function addMaintenanceCommands(
  program: Command,
  [anyHttp, dataOfPeers]: readonly [http: Option, data: Option],
): void {
  program
    .command('upgrade')
    .description('Install a version on all peers, and restart them in turn. If it fails, they return to the old one.')
    .argument('[file]', 'the .tgz file of that version; without it the command shows the current or last upgrade')
    .option('--sha256 <hash>', 'refuse a file with another hash')
    .option('--fetch', 'let the peers fetch new dependencies from their npm registry')
    .option('--allow-downtime', 'also restart peers whose work no other peer can take over')
    .option('--downgrade', 'accept an older version')
    .option('--cancel', 'take all peers back to the old version')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (file, options) => (await import('./upgrade.ts')).upgrade(file, options));

  program
    .command('drain')
    .description('Move the work of a peer to others, and return when its machine can be switched off.')
    .argument('<peer>', 'name of the peer')
    .option('--undo', 'let the peer accept work again without a restart')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (peer, options) => (await import('./drain.ts')).drain(peer, options));
}
