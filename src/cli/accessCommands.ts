import type { Command, Option } from 'commander';
import { contextOption } from './contexts/contextOption.ts';
import { isGivenTo, named, peerOptions } from './core/startOptions.ts';

/** Adds the commands for systems with TLS and passwords. `ofPeers`: the options that select a peer. */
export function addAccessCommands(program: Command, ofPeers: readonly [http: Option, data: Option]): void {
  const [anyHttp, dataOfPeers] = ofPeers;
  program
    .command('invite')
    .description('Print the line that adds one more machine to a system with TLS.')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (options) => (await import('./access/invite.ts')).invite(options));

  addJoinCommand(program);

  program
    .command('expel')
    .description('Remove a peer for good, for example because its disk was stolen. No peer talks to it any more.')
    .argument('<peer>', 'name of the peer')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (peer, options) => (await import('./access/expel.ts')).expel(peer, options));

  addUserCommands(program, ofPeers);
  addTokenCommands(program, ofPeers);

  program
    .command('audit')
    .description('Show who changed a system with passwords, which machines joined, and who gave wrong passwords.')
    .option('--limit <number>', 'number of entries, of the 10,000 that are kept (default: 20)', Number)
    .option('--json', 'one line of JSON for each entry')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (options) => (await import('./access/audit.ts')).audit(options));

  addRemoteCommands(program, ofPeers);

  addAuthorityCommands(program, ofPeers);
}

function addJoinCommand(program: Command): void {
  const join = program
    .command('join')
    .description('Join the system that an invitation names, and start the peer in the foreground.')
    .argument('[line]', 'what selfman invite printed; without it the command asks, so that no shell history has it')
    .addOption(named('--name <name>', 'name of the peer (default: the name of the machine)', 'SELFMAN_NAME'))
    .addOption(named('--data <dir>', 'folder for its data (default: selfman-NAME)', 'SELFMAN_DATA'))
    .action(async (line, options, command: Command) => {
      // The peer runs for long, and every user can list the arguments of processes.
      process.title = 'selfman join';
      await (await import('./access/join.ts')).join(line, options, isGivenTo(command));
    });
  for (const option of peerOptions()) join.addOption(option);
}

function addAuthorityCommands(program: Command, [anyHttp, dataOfPeers]: readonly [http: Option, data: Option]): void {
  program
    .command('ca')
    .description('Print the certificate by which clients know the peers of a system with TLS.')
    .option('--new', 'print the key of a system that several peers create together, for --ca of selfman start')
    .option('--with-key', 'also print the secret key, to keep it apart: with it the system can be created again')
    .addOption(dataOfPeers)
    .action(async (options) => (await import('./access/authority.ts')).authority(options))
    .command('rotate')
    .description('Replace the key of a running system. Clients that trust the old certificate keep working.')
    .option('--ca <file>', 'the new key, from selfman ca --new (default: a peer makes one)')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (options) => (await import('./access/authority.ts')).rotate(options));
}

function addUserCommands(program: Command, [anyHttp, dataOfPeers]: readonly [http: Option, data: Option]): void {
  const user = program.command('user').description('Manage who may use a system with passwords.');
  user
    .command('add')
    .description('Make a user with a new password, or give an existing one another password and other rights.')
    .argument('<name>', 'name of the user')
    .requiredOption('--role <role>', 'read, write, operate (also change the system) or admin')
    .option('--keys <pattern,...>', 'keys that it may use, such as shop:* (default: all)')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (name, options) => (await import('./access/user.ts')).addUser(name, options));
  user
    .command('remove')
    .description('Remove a user, and disconnect its clients.')
    .argument('<name>', 'name of the user')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (name, options) => (await import('./access/user.ts')).removeUser(name, options));
  user
    .command('list')
    .description('List the users with their rules, as Redis writes them.')
    .option('--json', 'print them as JSON')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (options) => (await import('./access/user.ts')).listUsers(options));
}

function addTokenCommands(program: Command, [anyHttp, dataOfPeers]: readonly [http: Option, data: Option]): void {
  const token = program.command('token').description('Manage logins that are limited to some applications, as for CI.');
  const add = (line: string, about: string): Command =>
    token.command(line).description(about).addOption(anyHttp).addOption(dataOfPeers);

  add('create <name>', 'Print a new token. With it in SELFMAN_TOKEN, commands need no other setting.')
    .requiredOption('--app <name,...>', 'its applications; shop-* stands for all that begin with shop-')
    .option('--expires <time>', 'how long it works, such as 12h or 365d', '90d')
    .option('--address <host[:port],...>', 'where its users reach the servers (default: the addresses of the peers)')
    .action(async (name, options) => (await import('./access/token.ts')).createToken(name, options));
  add('list', 'List the tokens, without their secrets.')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./access/token.ts')).listTokens(options));
  add('revoke <name>', 'Remove a token, and end its open connections.').action(async (name, options) =>
    (await import('./access/token.ts')).revokeToken(name, options),
  );
}

function addRemoteCommands(program: Command, [anyHttp, dataOfPeers]: readonly [http: Option, data: Option]): void {
  program
    .command('login')
    .description('Use a system with passwords from this machine, with the line that selfman user add printed.')
    .argument('[line]', 'what selfman user add printed; without it the command asks, so that no shell history has it')
    .addOption(contextOption)
    .action(async (line) => {
      process.title = 'selfman login';
      await (await import('./contexts/login.ts')).login(line);
    });

  program
    .command('console')
    .alias('page')
    .description(
      'Serve the console of a peer at a secret address on this machine, without a certificate warning or a password.',
    )
    .option('--port <number>', 'port on this machine (default: a free one)', Number)
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (options) => (await import('./access/console.ts')).serveConsole(options));
}
