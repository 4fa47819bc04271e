import { Command, InvalidArgumentError } from 'commander';
import { version } from '../management/httpApi/index.ts';
import { addAccessCommands } from './accessCommands.ts';
import { addAppCommands } from './appCommands.ts';
import { addBackupCommands } from './backups/backupCommands.ts';
import { addBackupsHint } from './backups/backupsHint.ts';
import { partOptions } from './backups/partOptions.ts';
import { addCellCommands } from './commands/cellCommands.ts';
import { addContextCommands } from './contexts/contextCommands.ts';
import { addContextOptions, chooseSystem } from './contexts/contextOption.ts';
import { addCommandHints } from './core/commandHints.ts';
import { Exit } from './core/exit.ts';
import { exitOfFile } from './core/fileError.ts';
import { groupHelp } from './core/helpGroups.ts';
import { isGivenTo, named, peerOptions, systemOptions } from './core/startOptions.ts';
import { wholeNumber } from './core/wholeNumber.ts';
import { dataIn, runCommitted } from './launch/committedProgram.ts';
import { peerProgram } from './launch/peerProgram.ts';
import { addMaintenanceCommands } from './maintenance/maintenanceCommands.ts';
import { takeOuterOptions } from './outerOptions.ts';
import { addSetupCommands } from './setupCommands.ts';
import { readSwitches } from './switches.ts';
import { addTvCommands } from './tv/tvCommands.ts';

const program = new Command('selfman')
  .hook('preAction', async (_program, command) => {
    takeOuterOptions(command);
    preferNamed(command);
    readSwitches(command);
    await chooseSystem(command);
  })
  .description('Host applications and their data on servers that manage themselves.')
  .version(version)
  .enablePositionalOptions()
  .showHelpAfterError('Run selfman --help or selfman COMMAND --help for the commands and options.')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));

/** Options of all commands that send requests to a peer. */
const anyHttp = named(
  '--http <url>',
  'the HTTP address of a peer (default: the peers found in --data, else those of the login, else 127.0.0.1:8401)',
  'SELFMAN_HTTP',
);
const dataOfPeers = named(
  '--data <dir>',
  'data folder of a peer on this machine, or the parent folder of several',
  'SELFMAN_DATA',
).default('.selfman');

program
  .command('cluster')
  .description('Start several peers on this machine, one process each, and restart those that fail.')
  .option(
    '--peers <number>',
    'number of peers; existing ones are always started (default: 3, or the number of existing peers)',
    wholeNumber,
  )
  .option('--seats <number>', 'number of peers in each process, one thread each (default: 1)', wholeNumber)
  .option(
    '--port <first>',
    'Redis port of the first peer; its port for other peers is 1000 higher, its HTTP port 2000 higher',
    wholeNumber,
    6401,
  )
  .option('--data <dir>', 'parent folder of the data folders of the peers', '.selfman')
  .addHelpText('after', '\nCtrl-C stops the peers. Their data is kept for the next start.')
  .action(async (options) => (await import('./commands/cluster.ts')).cluster(options));

const startCommand = program
  .command('start')
  .description(
    'Start one peer in the foreground. With --join it joins a system. With --join and --begin-with several peers create one together. ' +
      'Without --join a peer with an empty folder creates a new system.',
  )
  .addOption(
    named(
      '--name <name>',
      'name of a new peer; without it the peer in --data starts as it was, at the same addresses',
      'SELFMAN_NAME',
    ),
  )
  .addOption(named('--data <dir>', 'folder for its data', 'SELFMAN_DATA').makeOptionMandatory())
  .action(async (options, command: Command) => {
    const { completed, start } = await peerProgram();
    await start(completed(options, isGivenTo(command)));
  });
for (const option of [...peerOptions(), ...systemOptions()]) startCommand.addOption(option);

addAccessCommands(program, [anyHttp, dataOfPeers]);
addAppCommands(program, [anyHttp, dataOfPeers]);
addBackupCommands(program, [anyHttp, dataOfPeers]);
addCellCommands(program, [anyHttp, dataOfPeers]);
addContextCommands(program);
addMaintenanceCommands(program, [anyHttp, dataOfPeers]);
addTvCommands(program, [anyHttp, dataOfPeers]);
addSetupCommands(program, [anyHttp, dataOfPeers]);

program
  .command('leave')
  .description('Move the data of a peer to the others, remove the peer from its system for good, and stop it.')
  .addOption(named('--http <url>', 'the HTTP address of the peer', 'SELFMAN_HTTP'))
  .argument('[peer]', 'name of the peer, to find it in --data or to check it at --http')
  .option('--name <name>', 'the same as the argument')
  .addOption(dataOfPeers)
  .action(async (peer, options) => (await import('./maintenance/leave.ts')).leave(peer, options));

program
  .command('status')
  .description('Show the system as a peer sees it: its problems, peers, cells, leaders, ranges, sizes and repairs.')
  .option('--json', 'print it as JSON')
  .option('--all', 'also show hidden peers: those that have been dead, or have left, for more than an hour')
  .option(
    '--wait',
    'wait until all cells, databases and folders have their copies, as between the restarts of an upgrade',
  )
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./commands/status.ts')).status(options));

program
  .command('alerts')
  .description('Check the receivers of alerts that the policy names.')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .command('test')
  .description('Send a test alert to each receiver, and one heartbeat.')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./setup/alerts.ts')).testAlerts(options));

program
  .command('network')
  .description('Show the path and the round trip between each two peers, and the rules that open blocked ports.')
  .option('--json', 'print the pairs and the problems as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./commands/network.ts')).network(options));

program
  .command('disk')
  .description('Show what each peer stores, by kind and by application.')
  .argument('[name]', 'show only the files of this application')
  .option('--json', 'print the reports of the peers as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (name, options) => (await import('./maintenance/disk.ts')).disk(name, options));

program
  .command('ring')
  .description(
    'Show the ring as a peer sees it: peers in order of position, their shares of the ring, and their cells.',
  )
  .option('--watch', 'refresh every second until Ctrl-C')
  .option('--json', 'print the peers as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./commands/ring.ts')).ring(options));

program
  .command('replicas')
  .description('Show or set the number of replicas for keys with a prefix: 1, 3, 5 or 7.')
  .argument('[prefix]', 'prefix of the keys; "" for all keys')
  .argument('[number]', 'number of replicas, if there are enough peers', wholeNumber)
  .option('--default', 'remove the setting of the prefix')
  .option('--json', 'print the settings as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (prefix, number, options) =>
    (await import('./commands/replicas.ts')).replicas(prefix, number, options),
  );

const document = 'a YAML file; - for standard input';
const anyPolicy = program
  .command('policy')
  .description('Show the settings by which the system runs itself, and where each value comes from.')
  .option('--text', 'print the document of the policy, to edit it; without one, a template with all settings')
  .option('--json', 'print it as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./commands/policy.ts')).policy(options));

anyPolicy
  .command('set')
  .description('Make a document the policy of all peers, and print what changed. Peers need no restart.')
  .argument('<file>', document)
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/policy.ts')).setPolicy(file, options));

anyPolicy
  .command('diff')
  .description('Check a document and print what it would change.')
  .argument('<file>', document)
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/policy.ts')).diffPolicy(file, options));

anyPolicy
  .command('test')
  .description('Print what the loops would have done in the last day with a document as the policy.')
  .argument('<file>', document)
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/policy.ts')).testPolicy(file, options));

program
  .command('decisions')
  .description('Show what the system did by itself, and why.')
  .option('--watch', 'go on with what it does from now on')
  .option('--loop <name>', 'only the decisions of one loop; selfman loops shows their names')
  .option('--limit <number>', 'number of decisions (default: 20)', wholeNumber)
  .option('--json', 'one line of JSON for each decision')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./commands/decisions.ts')).decisions(options));

program
  .command('why')
  .description(
    'Show why a cell, a peer or an application is as it is. With "not" and an action: why the system does not split, merge, move or lead a cell elsewhere.',
  )
  .argument(
    '<words...>',
    'name of a cell, a peer, an application or APP/LOOP, or: not split|merge|move|lead CELL [PEER]',
  )
  .option('--json', 'the decisions as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (words: string[], options) =>
    words[0] === 'not' && words.length > 1
      ? (await import('./commands/loops.ts')).whyNot(words.slice(1), options)
      : (await import('./commands/decisions.ts')).why(words.join(' '), options),
  );

program
  .command('loops')
  .description('List the feedback loops of a peer and of applications: what each aims for, and whether it acts.')
  .option('--json', 'print them as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (options) => (await import('./commands/loops.ts')).loops(options));

for (const [name, isHeld, description] of [
  ['hold', true, 'Stop a feedback loop, or all loops of the system, until selfman resume. Repairs go on.'],
  ['resume', false, 'Let a held feedback loop go on, or all.'],
] as const) {
  program
    .command(name)
    .description(description)
    .argument('[loop]', 'name of the loop, or APP/* for all of an application; selfman loops shows them')
    .addOption(anyHttp)
    .addOption(dataOfPeers)
    .action(async (loop, options) => (await import('./commands/loops.ts')).hold(loop, isHeld, options));
}

program
  .command('readmit')
  .description('End the quarantine of a peer, so that it gets leaderships, primaries and instances again.')
  .argument('<peer>', 'name of the peer')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (peer, options) => (await import('./commands/loops.ts')).readmit(peer, options));

const fileOut = 'file to write, which must not exist yet; - for standard output';
const fileIn = 'file to read; - for standard input';
const intoFilled = [
  '--into-filled',
  'write into a store that already has keys; keys with the same names are overwritten',
] as const;

const backupCommand = program
  .command('backup')
  .description(
    'Save the key-value store to a file, without downtime. selfman restore loads the file. For databases and volumes, use selfman backups.',
  )
  .argument('<file>', fileOut)
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/backup.ts')).backup(file, options));
addBackupsHint(backupCommand);

const restoreCommand = program
  .command('restore')
  .description(
    'Load a file from selfman backup into the key-value store. Nothing is written if the file is damaged or incomplete. ' +
      'With --database, --folder or --store instead of a file, restore that data from the scheduled backups, like selfman backups restore.',
  )
  .argument('[file]', fileIn)
  .option(...intoFilled)
  .option(
    '--with-system',
    'also restore the records of the system: policy, users, applications, held loops and decisions',
  )
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/restore.ts')).restore(file, options));
for (const option of partOptions()) restoreCommand.addOption(option);

program
  .command('export')
  .description(
    'Write all keys and values as lines of JSON: key, value, expiresAtMs; key64 and value64 in base64 if the bytes are not UTF-8.',
  )
  .argument('<file>', fileOut)
  .option('--commands', 'write Redis commands instead, for redis-cli --pipe')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/export.ts')).exportLines(file, options));

program
  .command('import')
  .description(
    'Write a JSON or CSV file into a running system, if every row is valid. Or copy all keys of a Redis server.',
  )
  .argument('<file>', `${fileIn}; or redis://[user:password@]host:port[/database]`)
  .option('--key <column>', 'read CSV: each row becomes a hash, under the key in this column')
  .option('--prefix <text>', 'put this before each key of a CSV file, such as user:')
  .option(
    '--separator <character>',
    'separator of a CSV file (default: the comma, semicolon, tab or bar of its first line)',
  )
  .option(...intoFilled)
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (file, options) => (await import('./commands/import.ts')).importLines(file, options));

program
  .command('doctor')
  .description('Check the data folder of a stopped peer for damage. Nothing is changed.')
  .argument('<folder>', 'folder of the peer, the --data of selfman start')
  .option('--json', 'print it as JSON')
  .action(async (folder, options) => (await import('./commands/doctor.ts')).doctor(folder, options));

program
  .command('adopt')
  .description(
    'Mark a moved or remounted folder as the original of its peer. Without that the peer takes it for a copy and does not start.',
  )
  .argument('<folder>', 'folder of the peer, the --data of selfman start')
  .option(
    '--original-is-gone',
    'confirm that this is the newest folder of the peer and that no other copy of it will be started',
  )
  .action(async (folder, options) => (await import('./commands/adopt.ts')).adopt(folder, options));

program
  .command('watch')
  .description('Print each change in the store as a line of JSON, until Ctrl-C.')
  .argument('[prefix]', 'prefix of the keys (default: all keys)')
  .option(
    '--resume <token>',
    'continue after the line with this resume token, if the peers still have the changes since then',
  )
  .option('--locks', 'also print when transactions lock and release keys')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (prefix, options) => (await import('./commands/watch.ts')).watch(prefix, options));

const anyComponents = program
  .command('components')
  .description('Show the components of a peer, or those that a path selects, such as //cells or //*[queued>0].')
  .argument('[path]', 'steps of the form axis::name[condition], separated by slashes')
  .option('--app <name>', 'the loops and named components of this application instead')
  .option('--state <type/name>', 'with --app: print the stored state of one callable component')
  .option('--json', 'print it as JSON')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (path, options) => (await import('./commands/components.ts')).components(path, options));

anyComponents
  .command('set')
  .description('Set the attributes that a path selects, such as //cells/@memberDeadMs, at one peer.')
  .argument('<path>', 'path of the attributes')
  .argument('<value>', 'new value, as JSON or plain text')
  .option('--app <name>', 'in the loops and named components of this application instead')
  .addOption(anyHttp)
  .addOption(dataOfPeers)
  .action(async (path, value, options) =>
    (await import('./commands/components.ts')).setAttributes(path, value, options),
  );

program
  .command('redis')
  .description('Send one command to the Redis address of a peer and print the reply.')
  .option('-p, --port <port>', 'the port (default: that of a peer in --data, else 6401)', wholeNumber)
  .option(
    '-h, --host <host>',
    'the host (default: a peer in --data, else one of the system after selfman login, else 127.0.0.1)',
  )
  .addOption(dataOfPeers)
  .argument('<command...>', 'for example SET hello world')
  .helpOption('--help', 'display help for command')
  .passThroughOptions()
  .action(async (words, options) => (await import('./commands/redis.ts')).redis(words, options));

program
  .command('simulate')
  .description('Run seeded fault scenarios on a simulated system and check what its clients saw.')
  .option('--scenario <name>', 'the scenario, or all', 'all')
  .option('--seed <number>', 'the first seed', wholeNumber, 1)
  .option('--seeds <number>', 'number of seeds, counted up from the first', atLeastOne, 1)
  .option('--trace', 'print the trace of the run: event, time in ms, peer, kind, text')
  .option('--only <kind,...>', 'print only lines of these kinds', names)
  .option('--peer <name,...>', 'print only lines of these peers', names)
  .option('--until <ms>', 'stop the run at this time', wholeNumber)
  .option('--until-event <number>', 'stop the run after the event with this number', wholeNumber)
  .option('--svg <file>', 'draw the trace as a space-time diagram instead of printing it')
  .option('--shrink', 'if the seed fails, look for the fewest steps that still fail')
  .option('--save <file>', 'file for those steps (default: SCENARIO-SEED.json)')
  .option('--replay <file>', 'run the steps in a file that --shrink wrote')
  .option(
    '--view',
    'serve a page that runs the simulation: step through it, crash peers, cut and heal links; with --scenario rings, rings alone',
  )
  .option('--port <number>', 'port of that page on this machine', wholeNumber, 8500)
  .action(async (options) => (await import('./simulation/simulate.ts')).simulate(options));

program
  .command('trial')
  .description('Run seeds of a trial of your own program: a module with an export named trial.')
  .argument('<file>', 'the module, for example ./register.trial.mjs')
  .option('--seed <number>', 'the first seed', wholeNumber, 1)
  .option('--seeds <number>', 'number of seeds, counted up from the first; they run on all cores', atLeastOne, 1)
  .option('--trace', 'print the trace of the run: event, time in ms, peer, kind, text')
  .option('--only <kind,...>', 'print only lines of these kinds', names)
  .option('--peer <name,...>', 'print only lines of these peers', names)
  .option('--until <ms>', 'stop the run at this time', wholeNumber)
  .option('--until-event <number>', 'stop the run after the event with this number', wholeNumber)
  .option('--svg <file>', 'draw the trace as a space-time diagram instead of printing it')
  .option('--shrink', 'if the seed fails, look for the fewest steps that still fail')
  .option('--save <file>', 'file for those steps (default: TRIAL-SEED.json)')
  .option('--replay <file>', 'run the steps in a file that --shrink wrote')
  .action(async (file, options) => (await import('./commands/trial.ts')).trial(file, options));

addContextOptions(program, dataOfPeers);
groupHelp(program);
addCommandHints(program);

/** `--data` on the command line takes precedence over an address in the environment. */
function preferNamed(command: Command): void {
  const isOfPeers = command.options.includes(dataOfPeers);
  if (!isOfPeers || command.getOptionValueSource('data') !== 'cli') return;
  if (command.getOptionValueSource('http') === 'env') command.setOptionValue('http', undefined);
}

function atLeastOne(text: string): number {
  const number = wholeNumber(text);
  if (number === 0) throw new InvalidArgumentError('Use at least 1.');
  return number;
}

function names(text: string): string[] {
  return text.split(',').map((name) => name.trim());
}

/** Runs the command that the arguments of this process name. */
export async function runCommandLine(): Promise<void> {
  // The reader of standard output may close it early, as `head` does. Peers replace this handler and keep running.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit();

    console.error(`The output cannot be written: ${error.message}.`);
    process.exit(1);
  });

  try {
    const words = process.argv.slice(2);
    if (!(await runCommitted(dataIn(words), words[0]))) await program.parseAsync();
  } catch (thrown) {
    const exit = thrown instanceof Exit ? thrown : exitOfFile(thrown);
    if (exit === undefined) throw thrown;
    if (exit.message !== '') console.error(exit.message);
    process.exitCode = exit.code;
  }
}
