import type { Command } from 'commander';
import { contextOption } from '../contexts/contextOption.ts';
import { dataFolder, installFolder } from './layout.ts';
import { officialMirror } from './nodeRelease.ts';

export function addMachineCommands(program: Command): void {
  const machine = program.command('machine').description('Add servers to a system or remove them, through SSH.');

  machine
    .command('add')
    .description(
      'Install Selfman on Debian servers, and let them join the system of the context. Without one, create a system and save its login. The command can be repeated.',
    )
    .argument('<machines...>', '[USER@]HOST[:PORT], as root or as a user with sudo')
    .option('-i, --identity <file>', 'the private key for ssh (default: those of the agent and of ~/.ssh/config)')
    .option('--check', 'check the machines and print the plan, but change nothing')
    .option('--node-mirror <url>', 'the site from which the machines download Node', officialMirror)
    .option('--node-checksums <file>', 'the SHASUMS256.txt of another release of Node, to install that one')
    .addOption(contextOption)
    .action(async (targets, options) => (await import('./add.ts')).addMachines(targets, options));

  machine
    .command('remove')
    .description(
      'Move the work and the data of a server to the others, take it out of the system, and remove its unit.',
    )
    .argument('<name>', 'name of its peer')
    .option('--delete-data', `also delete ${dataFolder}`)
    .option('--remove-packages', `also remove ${installFolder} and the Debian packages that machine add has installed`)
    .addOption(contextOption)
    .action(async (name, options) => (await import('./remove.ts')).removeMachine(name, options));
}
