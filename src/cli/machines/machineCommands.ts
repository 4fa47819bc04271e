import type { Command, Option } from 'commander';
import { dataFolder, installFolder, officialMirror } from '../../peer/server/index.ts';
import { contextOption } from '../contexts/contextOption.ts';
import { wholeNumber } from '../core/wholeNumber.ts';

export function addMachineCommands(program: Command, peerOptions: readonly [http: Option, data: Option]): void {
  const machine = program.command('machine').description('Add, check, update, replace or remove servers.');

  addSshCommands(machine);
  addPeerCommands(machine, peerOptions);
}

function addSshCommands(machine: Command): void {
  withInstallOptions(machine.command('add'))
    .description(
      'Install Selfman on Debian servers, and let them join the system of the context. Without one, create a system and save its login. The command can be repeated.',
    )
    .argument('<machines...>', '[USER@]HOST[:PORT], as root or as a user with sudo')
    .option('--no-certificates', 'get no certificates, because a proxy of yours ends TLS')
    .option('--acme-directory <url>', "the certificate authority, whose terms you accept (default: Let's Encrypt)")
    .action(async (targets, options) => (await import('./add.ts')).addMachines(targets, options));

  withInstallOptions(machine.command('replace'))
    .description(
      'Put a new server in the place of a living or dead one, with all its data. The command can be repeated.',
    )
    .argument('<name>', 'name of the old peer')
    .argument('<machine>', 'the new server, as [USER@]HOST[:PORT]')
    .action(async (name, target, options) => (await import('./replace.ts')).replaceMachine(name, target, options));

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

function withInstallOptions(command: Command): Command {
  return command
    .option('-i, --identity <file>', 'the private key for ssh (default: those of the agent and of ~/.ssh/config)')
    .option('--check', 'check the machines and print the plan, but change nothing')
    .option('--public', 'peers behind NAT reach each other at their public addresses, as at several providers')
    .option(
      '--postgres <major>',
      'also install this version of PostgreSQL, as for the restore of a backup',
      wholeNumber,
    )
    .option('--pgdg', "allow PostgreSQL's own apt repository, for a version that your databases need")
    .option('--pgdg-mirror <url>', 'the same, from a mirror of apt.postgresql.org/pub/repos/apt')
    .option('--node-mirror <url>', 'the site from which the machines download Node', officialMirror)
    .option('--node-checksums <file>', 'the SHASUMS256.txt of another release of Node, to install that one')
    .addOption(contextOption);
}

function addPeerCommands(machine: Command, [http, data]: readonly [Option, Option]): void {
  machine
    .command('list')
    .description('Show the software of each server, its due updates and reboots, and the maintenance in progress.')
    .option('--json', 'print JSON')
    .addOption(http)
    .addOption(data)
    .action(async (options) => (await import('../maintenance/machineList.ts')).listMachines(options));

  machine
    .command('check')
    .description(
      'Try a jail, an image, a container, a volume, a database and the paths on each server, and name each remedy.',
    )
    .argument('[names...]', 'the peers to test (default: all)')
    .option('--json', 'print JSON')
    .addOption(http)
    .addOption(data)
    .action(async (names, options) => (await import('../maintenance/machineCheck.ts')).checkMachines(names, options));

  machine
    .command('update')
    .description(
      'Patch the servers in turn now, and reboot them if needed. After a failure, repeat the turn of that server and go on.',
    )
    .option('--allow-downtime', 'also take a server whose work no other one can do')
    .option('--node-checksums <file>', 'also change to the release of Node with this SHASUMS256.txt')
    .option('--node-mirror <url>', 'the site from which the machines download that release', officialMirror)
    .option('--cancel', 'end the round after the turn in progress')
    .addOption(http)
    .addOption(data)
    .action(async (options) => (await import('../maintenance/machineUpdate.ts')).updateMachines(options));
}
