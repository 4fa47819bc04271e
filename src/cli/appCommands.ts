import { type Command, Option } from 'commander';
import { wholeNumber } from './wholeNumber.ts';

/** The options that select a peer. */
type OfPeers = readonly [http: Option, data: Option];

export function addAppCommands(program: Command, ofPeers: OfPeers): void {
  const add = (parent: Command, line: string, about: string): Command => {
    const command = parent.command(line).description(about);
    for (const option of ofPeers) command.addOption(option);
    return command;
  };

  addDeployCommand(program, add);
  add(program, 'rollback <name>', 'Go back to an earlier release of an application.')
    .option('--to <release>', 'number of the release (default: the one before)')
    .action(async (name, options) => (await import('./apps/apps.ts')).rollback(name, options));
  add(program, 'scale <name> <service=instances...>', 'Set how many instances a service has, such as web=3-10.').action(
    async (name, requests, options) => (await import('./apps/apps.ts')).scale(name, requests, options),
  );
  add(program, 'logs <name>', 'Show what the instances and jobs of an application print, also after their end.')
    .argument('[part]', 'a service, a job or an instance, such as web, tick or web.3 (default: all)')
    .option('-f, --follow', 'show what they print from now on')
    .option('-n, --lines <number>', 'how many of the last lines (default: 100, with --follow 0)', wholeNumber)
    .option('--since <time>', 'only lines from this time on, such as 10m or 2026-12-21T03:00')
    .action(async (name, part, options) => (await import('./apps/apps.ts')).logs(name, part, options));
  add(program, 'open <name>', 'Open an application in the browser.').action(async (name, options) =>
    (await import('./apps/apps.ts')).open(name, options),
  );
  add(program, 'run <name> <command...>', 'Run a command with the files and settings of an application.')
    .option('--service <name>', 'use the image or the kept folder of this service (default: the first one)')
    .passThroughOptions()
    .action(async (name, words, options) => (await import('./apps/apps.ts')).run(name, words, options));
  addAppsCommand(program, add);
  addFilesCommand(program, add);
  addSecretsCommand(program, add);
  addDomainsCommand(program, add);
  addCertificateCommand(program, add);
}

type Add = (parent: Command, line: string, about: string) => Command;

function addDeployCommand(program: Command, add: Add): void {
  const repeated = (value: string, earlier: readonly string[] = []): readonly string[] => [...earlier, value];
  const ofCompose = ['compose', 'file', 'profile', 'envFile'];

  add(program, 'deploy', 'Run what is in a folder on the peers, or replace it by a new release.')
    .argument('[folder]', 'folder of the application', '.')
    .option('--name <name>', 'name of the application (default: that of its file or folder)')
    .addOption(
      new Option('--init', 'write what was found as selfman.yaml, and deploy nothing').conflicts([
        ...ofCompose,
        'dockerfile',
        'check',
      ]),
    )
    .option('--check', 'say what would run, and deploy nothing')
    .option('--json', 'with --check: print the plan or the problems as JSON')
    .option('--compose', 'use the Compose file, although the folder runs without it')
    .addOption(
      new Option('--dockerfile', 'use the Dockerfile, although the folder runs without it').conflicts(ofCompose),
    )
    .option('-f, --file <path>', 'a Compose file; repeat it to merge several', repeated)
    .option('--profile <name>', 'also run the Compose services of this profile; can be repeated', repeated)
    .option('--env-file <path>', 'variables for the Compose file, instead of .env; can be repeated', repeated)
    .option('--leave-data', 'go on although a renamed service gets an empty database or folder')
    .action(async (folder, options) => (await import('./apps/deploy.ts')).deploy(folder, options));
}

function addAppsCommand(program: Command, add: Add): void {
  const apps = add(program, 'apps', 'Show the applications, or change one.')
    .argument('[name]', 'show only this application')
    .option('--long', 'show each instance')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./apps/appList.ts')).listApps(name, options));

  for (const what of ['start', 'stop', 'restart'] as const)
    add(apps, `${what} <name>`, `${what} an application`).action(async (name, options) =>
      (await import('./apps/apps.ts')).changeApp(what, name, options),
    );

  add(apps, 'remove <name>', 'stop an application and remove it. Its data stays').action(async (name, options) =>
    (await import('./apps/apps.ts')).removeApp(name, options),
  );
  add(apps, 'data', 'show the databases and kept folders, also those of removed applications')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./apps/appData.ts')).listData(options));
  add(apps, 'lead <name> <service> <peer>', 'make a peer the primary of a database')
    .option('--lose-commits', 'if the primary is lost: go on with the copy of this peer, also of a folder')
    .action(async (name, service, peer, options) =>
      (await import('./apps/appData.ts')).lead(name, service, peer, options),
    );
  add(apps, 'delete-data <name> <service>', 'delete a database or a folder that is unused, on all peers').action(
    async (name, service, options) => (await import('./apps/appData.ts')).deleteData(name, service, options),
  );
}

function addFilesCommand(program: Command, add: Add): void {
  const files = add(program, 'files', 'Copy files into and out of a kept folder.');
  add(files, 'get <app.service> <directory>', 'copy the files into a new directory on this machine')
    .argument('[path]', 'a file or a subfolder of the kept folder', '.')
    .action(async (name, directory, path, options) =>
      (await import('./folders/files.ts')).getFiles(name, directory, path, options),
    );
  add(files, 'put <app.service> <source>', 'copy a file, or the content of a directory, from this machine')
    .argument('[path]', 'the subfolder that gets them', '.')
    .action(async (name, source, path, options) =>
      (await import('./folders/files.ts')).putFiles(name, source, path, options),
    );
}

function addDomainsCommand(program: Command, add: Add): void {
  const domains = add(program, 'domains', 'Show which application owns each domain.')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./apps/domains.ts')).listDomains(options));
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
    .requiredOption('--email <address>', 'where the authority reaches you')
    .option('--directory <url>', "the authority (default: that of Let's Encrypt)")
    .action(async (options) => (await import('./apps/certificates.ts')).requestCertificates(options));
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
  add(secrets, 'list <name>', 'show the names of the secrets')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./apps/secrets.ts')).listSecrets(name, options));
}
