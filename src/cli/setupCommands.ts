import { Argument, type Command, Option } from 'commander';
import { addMachineCommands } from './machines/machineCommands.ts';

/** Adds the commands that set up a machine. */
export function addSetupCommands(
  program: Command,
  [anyHttp, dataOfPeers]: readonly [http: Option, data: Option],
): void {
  addMachineCommands(program, [anyHttp, dataOfPeers]);

  program
    .command('service')
    .description('Print a systemd unit that starts the peer in a folder at boot, and again after a failure.')
    .argument('[options...]', 'further options of selfman start, after --')
    .option('--install', 'write the unit to /etc/systemd/system, enable it, and start it unless the peer runs')
    .addOption(new Option('--uninstall', 'stop the peer and remove its unit; its data stays').conflicts('install'))
    .addOption(dataOfPeers)
    .action(async (words, options) => (await import('./setup/service.ts')).service(words, options));

  program
    .command('completion')
    .description('Print a script that completes commands and options, for example: source <(selfman completion bash)')
    .addArgument(new Argument('<shell>', 'your shell').choices(['bash', 'zsh', 'fish']))
    .action(
      async (shell) => void process.stdout.write((await import('./setup/completion.ts')).completion(program, shell)),
    );
}
