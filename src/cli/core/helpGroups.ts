import type { Command } from 'commander';

/** The commands in the order of `selfman --help`, each with a short summary. `COMMAND --help` has the description. */
const groups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Every day:': {
    deploy: 'run a folder or a Compose file on the peers',
    status: 'show problems, peers and repairs',
    apps: 'list, start, stop or remove applications',
    logs: 'show what an application prints',
    rollback: 'go back to an earlier release',
    points: 'show and take restore points of applications',
    updates: 'show, rehearse and apply newer images',
    operations: 'follow or cancel deployments, restores and jobs',
    secrets: 'set values that only an application sees',
    run: 'run a command beside an application',
    exec: 'open a shell in a running instance',
    proxy: 'reach a database or a port from this machine',
    backups: 'list, make or restore off-site backups of all data',
    why: 'explain an application, a peer or a cell',
    console: 'serve the web console on this machine',
  },
  'Run peers:': {
    machine: 'add, check, update, replace or remove servers',
    cluster: 'start several peers on this machine',
    start: 'start one peer',
    invite: 'print the line that adds a machine',
    join: 'join a system with that line',
    service: 'start a peer at boot, with systemd',
    // Peers refuse to install a version whose help lacks this line.
    upgrade: 'install a new version on all peers',
    drain: 'prepare a machine for a reboot',
    leave: 'remove a peer after it has handed over its data',
    expel: 'remove a peer without its help',
  },
  'Applications:': {
    git: 'deploy each push of a branch, with previews',
    open: 'open an application in the browser',
    scale: 'set the number of instances',
    files: 'copy files into and out of a kept folder',
    domains: 'show or change which application has a domain',
    certificate: 'manage TLS for domains',
  },
  'Video:': { tv: 'publish, list, stop or remove video streams' },
  'Key-value store:': {
    redis: 'send one Redis command',
    watch: 'print changes of keys',
    backup: 'save only the store to a file; see also backups',
    restore: 'load such a file, or restore a database or a volume',
    export: 'write all keys as JSON or Redis commands',
    import: 'load JSON, CSV or the keys of a Redis server',
  },
  'Observe:': {
    alerts: 'send a test to the receivers of alerts',
    network: 'show the paths between peers, and blocked ports',
    disk: 'show what the peers store',
    decisions: 'show what the system did by itself',
    loops: 'list the control loops',
    ring: 'show the peers on the ring',
    components: 'show the components of a peer',
  },
  'Steer:': {
    policy: 'show or set the goals of the system',
    hold: 'pause a control loop',
    resume: 'let a control loop continue',
    readmit: 'end the quarantine of a peer',
    replicas: 'show or set the number of replicas',
    cells: 'split, merge, move or recover cells',
  },
  'Access:': {
    user: 'add, list or remove users',
    token: 'create, list or revoke logins for CI',
    login: 'use a system from this machine',
    context: 'list the systems of this machine, or choose one',
    ca: 'print or replace the certificate of the system',
    audit: 'show who changed the system',
  },
  'Repair:': {
    doctor: 'check the folder of a stopped peer',
    adopt: 'accept a folder that was moved',
  },
  'Develop:': {
    simulate: 'run fault scenarios in the simulator',
    trial: 'run your own program in the simulator',
  },
  'Help:': { completion: 'print completion for bash, zsh or fish' },
};

/** Returns the subcommands that the help lists, without `help` itself. */
export function visibleCommands(parent: Command): Command[] {
  const visible = parent.createHelp().visibleCommands(parent);
  return parent.commands.filter((command) => visible.includes(command));
}

/** Sorts the commands into their groups. Throws for a command without one. */
export function groupHelp(program: Command): void {
  const rows = Object.entries(groups).flatMap(([group, all]) =>
    Object.entries(all).map(([name, summary]) => ({ group, name, summary })),
  );
  const placeOf = (command: Command): number => rows.findIndex(({ name }) => name === command.name());

  for (const command of visibleCommands(program)) {
    const row = rows[placeOf(command)];
    if (row === undefined) throw new Error(`the command ${command.name()} has no group in the help`);
    command.helpGroup(row.group).summary(row.summary);
  }

  (program.commands as Command[]).sort((a, b) => placeOf(a) - placeOf(b));
  program.commandsGroup('Help:').helpCommand('help [command]', 'show the options of a command');
  program.configureHelp({ subcommandTerm: (command) => command.name() });
}
