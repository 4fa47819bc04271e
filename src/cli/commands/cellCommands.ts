import type { Command, CommandOptions, Option } from 'commander';
import { named } from '../core/startOptions.ts';

/** The options that select a peer. */
type OfPeers = readonly [http: Option, data: Option];

export function addCellCommands(program: Command, ofPeers: OfPeers): void {
  const cells = program.command('cells').description('Change cells by hand. selfman status lists them.');
  for (const option of ofPeers) cells.addOption(option);
  addChanges(cells, ofPeers, {});

  // Released versions have these commands at the top level.
  addChanges(program, ofPeers, { hidden: true });
}

function addChanges(parent: Command, [anyHttp, dataOfPeers]: OfPeers, visibility: CommandOptions): void {
  const add = (line: string, about: string, http = anyHttp): Command =>
    parent.command(line, visibility).description(about).addOption(http).addOption(dataOfPeers);

  add('split', 'Split a cell at a key. Nothing changes if a cell already begins there.')
    .argument('<key>', 'the first key of the new cell')
    .action(async (key, options) => (await import('./cellAdmin.ts')).split(key, options));

  add('merge', 'Merge the cell that begins at a key with the cell below it. Nothing changes if no cell begins there.')
    .argument('<key>', 'the first key of the upper cell')
    .action(async (key, options) => (await import('./cellAdmin.ts')).merge(key, options));

  add('move', 'Replace a member of a cell by another peer, which gets its copy first.')
    .argument('<key>', 'a key that the cell holds')
    .requiredOption('--from <peer>', 'name of the member to replace')
    .requiredOption('--to <peer>', 'name of the new member')
    .action(async (key, options) => (await import('./cellAdmin.ts')).move(key, options));

  add('lead', 'Make a member the leader of its cell.')
    .argument('<key>', 'a key that the cell holds')
    .argument('<peer>', 'name of the member')
    .action(async (key, peer, options) => (await import('./cellAdmin.ts')).lead(key, peer, options));

  add(
    'recover [cell]',
    'Recover a cell, or all that are unavailable, from the copies of one peer after a majority of the members is lost for good.',
    named('--http <url>', 'the HTTP address of the peer that holds the copy', 'SELFMAN_HTTP'),
  )
    .option('--name <name>', 'name of the peer, to find it in --data or to check it at --http')
    .option('--unsafe', 'accept the loss of writes that only the lost members had')
    .option('--loss <sentence>', 'with a cell: the sentence that confirms the loss, which the command prints')
    .option('--lost <peers>', 'without a cell: the names of the lost members, separated by commas, to confirm the loss')
    .action(async (cell, options) => (await import('./recover.ts')).recover(cell, options));
}
