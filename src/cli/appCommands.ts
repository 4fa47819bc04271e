import { type Command, type CommandOptions, Option } from 'commander';
import { Exit } from './core/exit.ts';
import { repeated } from './core/repeated.ts';
import { wholeNumber } from './core/wholeNumber.ts';
import { withoutPointOption } from './core/withoutPoint.ts';
import { addGitCommands } from './git/gitCommands.ts';
import { addPointCommands } from './points/pointCommands.ts';
import { addUpdateCommands, addUpdateOptions } from './updates/updateCommands.ts';

/** The options that select a peer. */
type OfPeers = readonly [http: Option, data: Option];

export function addAppCommands(program: Command, ofPeers: OfPeers): void {
  const add: Add = (parent, line, about, visibility) => {
    const command = parent.command(line, visibility).description(about);
    for (const option of ofPeers) command.addOption(option);
    return command;
  };

  addDeployCommand(program, add);
  add(program, 'rollback <name>', 'Go back to an earlier release of an application.')
    .option('--to <release>', 'number of the release (default: the one before)')
    .option('--with-data', 'also take all its data back to the end of that release')
    .option('--dry-run', 'with --with-data: only say what would happen')
    .option(...withoutPointOption)
    .option('-y, --yes', 'with --with-data: do not ask on a terminal')
    .action(async (name, { withData, ...options }) =>
      withData || options.dryRun
        ? (await import('./points/appRestore.ts')).rollbackWithData(name, { ...options, withData })
        : (await import('./apps/apps.ts')).rollback(name, options),
    );
  addPointCommands(program, add);
  addUpdateCommands(program, add);
  addGitCommands(program, add);
  add(program, 'scale', 'Set how many instances a service has.')
    .argument(
      '<app.service=instances...>',
      'a number or a range, such as shop.web=3-10; or shop web=3 api=2. 0 pauses a service',
    )
    .action(async (words, options) => (await import('./apps/scale.ts')).scale(words, options));
  add(program, 'logs', 'Show what the instances and jobs of an application print, also after their end.')
    .argument(
      '<name>',
      'an application, or its service, job or instance: shop, shop.web or shop.web.3. shop.prepare is the release command',
    )
    .argument('[part]', 'the service, job or instance, if the name has none')
    .option('-f, --follow', 'show what they print from now on')
    .option('-n, --lines <number>', 'how many of the last lines (default: 100, with --follow 0)', wholeNumber)
    .option('--since <time>', 'only lines from this time on, such as 10m or 2026-12-21T03:00')
    .option('--grep <text>', 'only lines with this text, in any case')
    .option('--request <id>', 'only the request with this X-Request-Id, and the lines of its instance meanwhile')
    .action(async (name, part, options) => (await import('./apps/apps.ts')).logs(name, part, options));
  add(program, 'open <name>', 'Open an application or APP.SERVICE in the browser.').action(async (name, options) =>
    (await import('./apps/apps.ts')).open(name, options),
  );
  addAccessCommands(program, add);
  addAppsCommand(program, add);
  addOperationsCommand(program, add);
  addFilesCommand(program, add);
  addSecretsCommand(program, add);
  addDomainsCommand(program, add);
  addCertificateCommand(program, add);
}

type Add = (parent: Command, line: string, about: string, visibility?: CommandOptions) => Command;

function addDeployCommand(program: Command, add: Add): void {
  const ofCompose = ['compose', 'file', 'profile', 'envFile'];

  const deploy = add(program, 'deploy', 'Run what is in a folder on the peers, or replace it by a new release.')
    .argument('[folder]', 'folder of the application', '.')
    .option('--name <name>', 'name of the application (default: that of its file or folder)')
    .addOption(
      new Option('--init', 'write what was found as selfman.yaml, and deploy nothing').conflicts([
        ...ofCompose,
        'dockerfile',
        'check',
        'domain',
        'env',
      ]),
    )
    .option('--check', 'say what would run, and deploy nothing')
    .option('--json', 'with --check: print the plan or the problems as JSON')
    .option('--compose', 'use the Compose file, although the folder runs without it')
    .addOption(new Option('--no-compose', 'do not use the Compose file').conflicts(['file', 'profile', 'envFile']))
    .addOption(
      new Option('--dockerfile', 'use the Dockerfile, although the folder runs without it').conflicts(ofCompose),
    )
    .option('-f, --file <path>', 'a Compose file; repeat it to merge several', repeated)
    .option('--profile <name>', 'also run the Compose services of this profile; can be repeated', repeated)
    .option('--env-file <path>', 'variables for the Compose file, instead of .env; can be repeated', repeated)
    .option(
      '--domain <[service=]address>',
      'also serve it at NAME[:PORT][/PATH], where PORT is that of the container; can be repeated, and is remembered',
      repeated,
    )
    .option('--forget-domains', 'forget the names of earlier deployments')
    .option('--paths-as-volumes', 'make empty volumes of the absolute data paths in a Compose file; is remembered')
    .option(
      '--drop-privileges',
      'run containers without the rights on the host that their file asks for; is remembered',
    )
    .option(
      '--env <name>',
      'deploy a separate application APP-NAME, even if NAME is production. It uses an overlay such as compose.NAME.yaml, and inherits no domains, ports or secrets',
    )
    .option(
      '--data-from <app>',
      'start a new application from the last backups of this application, with jobs paused. A token must be valid for both',
    )
    .option('--with-jobs', 'let the jobs of such a copy run from now on')
    .option('--expires <time>', 'make a preview, which is deleted with its data this long from now, such as 3d')
    .option('--drop-variables', 'go on although variables of a Compose file lose their values')
    .option('--leave-data', 'go on although a renamed service gets an empty database, folder or store')
    .option(...withoutPointOption)
    .option('--stored-images', 'go on with the last pulled images if their registry does not answer')
    .action(async (folder, options) => (await import('./deploy/deploy.ts')).deploy(folder, options));

  addUpdateOptions(deploy);
}

function addAccessCommands(program: Command, add: Add): void {
  const noTerminal = new Option('-T, --no-tty', 'do not open an interactive terminal');

  add(program, 'run', 'Run a command with the files and settings of an application.')
    .argument('<name>', 'the application; APP.SERVICE uses the variables, image and folder of that service')
    .argument('[command...]', 'the command and its arguments; without one, APP.JOB runs that job now')
    .option('--service <name>', 'the service, if the name has none (default: the first one)')
    .option('--args', 'pass the words to the entry point of the container, without a shell, like docker compose run')
    .addOption(noTerminal)
    .passThroughOptions()
    .action(async (name, words, options) => (await import('./apps/exec.ts')).run(name, words, options));

  add(program, 'exec', 'Open a shell in a running instance, or run a program there.')
    .argument('<name>', 'an application, or its service or instance: shop, shop.web or shop.web.3')
    .argument('[command...]', 'the program and its arguments (default: bash or sh; for a database psql)')
    .option('-u, --user <user>', 'in a container: USER[:GROUP], by names or numbers (default: that of the service)')
    .addOption(noTerminal)
    .passThroughOptions()
    .action(async (name, words, options) => (await import('./apps/exec.ts')).exec(name, words, options));

  add(program, 'proxy', 'Serve a database, or any port of a service, on this machine.')
    .argument('<app.service>', 'the service, such as shop.db')
    .argument('[ports]', 'REMOTE, LOCAL:REMOTE or LOCAL: (default: a free port here, and the usual one there)')
    .action(async (name, ports, options) => (await import('./apps/proxy.ts')).proxy(name, ports, options));
}

function addAppsCommand(program: Command, add: Add): void {
  const apps = add(program, 'apps', 'Show the applications, or change one.')
    .argument('[name]', 'show only this application, or APP.SERVICE')
    .option('--long', 'show each instance')
    .option('--releases', 'show the kept releases, with their git commits')
    .option('--removed', 'show the removed applications that can be brought back')
    .option('--json', 'print them as JSON')
    .action(async (name, options) =>
      options.removed
        ? (await import('./apps/removal.ts')).listRemoved(name, options)
        : (await import('./apps/appList.ts')).listApps(name, options),
    );

  add(apps, 'start <name>', 'start an application, or a paused APP.SERVICE').action(async (name, options) =>
    (await import('./apps/stop.ts')).startApp(name, options),
  );
  add(
    apps,
    'stop <name>',
    'stop an application or pause APP.SERVICE, and wait until its instances and runs have ended',
  ).action(async (name, options) => (await import('./apps/stop.ts')).stopApp(name, options));
  addRemovalCommands(apps, add);
  add(apps, 'restart', 'restart an application, or one service')
    .argument('<name>', 'an application or its service: shop or shop.worker')
    .argument('[service]', 'the service, if the name has none')
    .action(async (name, service, options) => (await import('./apps/restart.ts')).restart(name, service, options));
  add(apps, 'data', 'show the databases, kept folders and Redis stores, also those of removed applications')
    .option('--json', 'print the databases and folders as JSON')
    .action(async (options) => (await import('./apps/appData.ts')).listData(options));
  addPromoteCommand(apps, add);
  add(apps, 'convert', 'make a copied folder a replicated volume, or PostgreSQL a managed database')
    .argument('<app.service>', 'the service, such as shop.web; it stops meanwhile')
    .option('--managed', 'make a container of PostgreSQL a managed database instead; its application stops meanwhile')
    .option(...withoutPointOption)
    .action(async (name, options) => (await import('./apps/conversion.ts')).convert(name, options));
  add(apps, 'delete-data', 'delete a database, a folder or a Redis store that is unused, on all peers')
    .argument('<app.service>', 'the data, such as shop.db')
    .argument('[service]', 'the service, if the first argument names only the application')
    .action(async (name, service, options) => (await import('./apps/appData.ts')).deleteData(name, service, options));
}

function addRemovalCommands(apps: Command, add: Add): void {
  add(apps, 'remove <name>', 'stop an application and remove it. It can be brought back, unless it is a preview')
    .option('--forget', 'delete its releases, secrets and domains for good. Its data stays')
    .action(async (name, options) => (await import('./apps/removal.ts')).removeApp(name, options));
  add(
    apps,
    'restore <name>',
    'bring a removed application back, or take one back to a point or a time with all its data',
  )
    .option('--point <point>', 'the restore point, such as p3')
    .option('--at <time>', 'the time in UTC, such as 2026-12-22T13:00Z, or 10m for ten minutes ago')
    .option('--as <name>', 'restore into a new application, and leave the original as it is')
    .option('--dry-run', 'only say which moment it would reach, and what it would discard')
    .option(...withoutPointOption)
    .option('-y, --yes', 'do not ask on a terminal')
    .action(async (name, options) => (await import('./points/appRestore.ts')).restoreApp(name, options));
}

function addPromoteCommand(apps: Command, add: Add): void {
  const about = 'make a peer the primary of a database or a volume';
  const loseCommits = new Option(
    '--lose-commits',
    'if the primary is lost: go on with the copy of this peer, also of a folder',
  );

  // Without arguments it shows an application named promote, as in released versions.
  add(apps, 'promote [app.service] [peer]', about)
    .usage('[options] <app.service> <peer>')
    .addOption(loseCommits)
    .addOption(
      new Option('--alone', 'if writes wait for a standby: let the primary go on without one').conflicts('loseCommits'),
    )
    .addOption(new Option('--long').hideHelp())
    .addOption(new Option('--json').hideHelp())
    .action(async (name, peer, options) => {
      if (peer !== undefined) return (await import('./apps/appData.ts')).promote(name, peer, options);

      const { hasApp, listApps } = await import('./apps/appList.ts');
      if (name === undefined && (await hasApp('promote', options))) return listApps('promote', options);
      throw new Exit(2, 'Name the database and the peer, such as: selfman apps promote shop.db b');
    });

  // The spelling of released versions. With two arguments it reads them as `promote` does.
  add(apps, 'lead <name> <service> [peer]', about, { hidden: true })
    .addOption(loseCommits)
    .action(async (name, second, peer, options) => {
      const { promote } = await import('./apps/appData.ts');
      return peer === undefined ? promote(name, second, options) : promote(`${name}.${second}`, peer, options);
    });
}

function addOperationsCommand(program: Command, add: Add): void {
  const named = 'its ID, or an application with one operation in progress';
  const operations = add(program, 'operations', 'Show the deployments, restores, conversions and jobs in progress.')
    .argument('[app]', 'show only those of this application')
    .option('--all', 'also show the last that have ended')
    .option('--json', 'print them as JSON')
    .action(async (app, options) => (await import('./apps/operations.ts')).listOperations(app, options));

  add(operations, 'follow', 'show the steps and the output of an operation until it ends')
    .argument('<operation>', named)
    .action(async (name, options) => (await import('./apps/operations.ts')).follow(name, options));
  add(operations, 'cancel', 'end an operation or the run of a job, and undo what can be undone')
    .argument('<operation>', named)
    .option('--abandon', 'also end one that is replacing data, and leave that data incomplete')
    .action(async (name, options) => (await import('./apps/operations.ts')).cancel(name, options));
}

function addFilesCommand(program: Command, add: Add): void {
  const files = add(program, 'files', 'Copy files into and out of a kept folder.');
  add(files, 'get <app.service> <directory>', 'copy the files into a new directory on this machine')
    .argument('[path]', 'a file or a subfolder of the kept folder', '.')
    .action(async (name, directory, path, options) =>
      (await import('./folders/files.ts')).getFiles(name, directory, path, options),
    );
  add(
    files,
    'put <app.service> <source>',
    'copy a file or the content of a directory; with - a .tgz from standard input, with its owners',
  )
    .argument('[path]', 'the subfolder that gets them', '.')
    .action(async (name, source, path, options) =>
      (await import('./folders/files.ts')).putFiles(name, source, path, options),
    );
}

function addDomainsCommand(program: Command, add: Add): void {
  const domains = add(program, 'domains', 'Show which application owns each domain.')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./apps/domains.ts')).listDomains(options));
  add(domains, 'add <domain> <name>', 'serve an application, or APP.SERVICE, under a further domain').action(
    async (domain, name, options) => (await import('./apps/domains.ts')).addDomain(domain, name, options),
  );
  add(domains, 'remove <domain> <name>', 'take a domain from an application').action(async (domain, name, options) =>
    (await import('./apps/domains.ts')).removeDomain(domain, name, options),
  );
  add(
    domains,
    'transfer <address> <name>',
    'give a domain, or a path such as example.org/blog, to an application',
  ).action(async (address, name, options) =>
    (await import('./apps/domains.ts')).transferDomain(address, name, options),
  );
}

function addCertificateCommand(program: Command, add: Add): void {
  const certificate = add(program, 'certificate', 'Manage TLS for the domains of applications.');
  add(certificate, 'set <domain>', 'use a certificate that you have')
    .requiredOption('--cert <file>', 'the certificate and those that it needs, as PEM')
    .requiredOption('--key <file>', 'its key, as PEM')
    .action(async (domain, options) => (await import('./apps/certificates.ts')).setCertificate(domain, options));
  add(
    certificate,
    'request',
    'get and renew certificates for all domains by ACME, and accept the terms of the authority',
  )
    .option('--email <address>', 'where the authority reaches you')
    .option('--directory <url>', "the authority (default: that of Let's Encrypt)")
    .action(async (options) => (await import('./apps/certificates.ts')).requestCertificates(options));
  add(certificate, 'off', 'get no certificates for new domains, because a proxy of yours ends TLS').action(
    async (options) => (await import('./apps/certificates.ts')).stopRequests(options),
  );
  add(certificate, 'remove <domain>', 'remove the certificate of a domain').action(async (domain, options) =>
    (await import('./apps/certificates.ts')).removeCertificate(domain, options),
  );
  add(certificate, 'list', 'show the certificates')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./apps/certificates.ts')).listCertificates(options));
}

function addSecretsCommand(program: Command, add: Add): void {
  const secrets = add(program, 'secrets', 'Set values that only the instances of an application see.');
  add(secrets, 'set <name> [secret]', 'set a secret to the value from standard input')
    .option('--file <file>', 'set all secrets of a file with lines such as NAME=value')
    .action(async (name, secret, options) => (await import('./apps/secrets.ts')).setSecrets(name, secret, options));
  add(secrets, 'remove <name> <secret>', 'remove a secret').action(async (name, secret, options) =>
    (await import('./apps/secrets.ts')).removeSecret(name, secret, options),
  );
  add(secrets, 'revert <name> <secret>', 'give the next release the value that a secret has in the live one').action(
    async (name, secret, options) => (await import('./apps/secrets.ts')).revertSecret(name, secret, options),
  );
  add(secrets, 'generated <name>', 'show the values that were generated for the variables of a Compose file')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./apps/secrets.ts')).showGenerated(name, options));
  add(secrets, 'list <name>', 'show the names of the secrets')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./apps/secrets.ts')).listSecrets(name, options));
}
