import { type Command, Option } from 'commander';
import { repeated } from '../core/repeated.ts';
import { wholeNumber } from '../core/wholeNumber.ts';
import { withoutPointOption } from '../core/withoutPoint.ts';

type Add = (parent: Command, usage: string, description: string) => Command;

export function addGitCommands(program: Command, add: Add): void {
  const git = add(
    program,
    'git',
    'Let applications follow a branch: each push is deployed, and pull requests get previews.',
  );

  addFollowCommand(git, add);
  add(git, 'status [name]', 'show the followed branches, or the deployments and previews of one')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./sourceStatus.ts')).showSources(name, options));
  add(
    git,
    'log <name> [number]',
    'show the output of the last deployment of a branch, or of the one with this number',
  ).action(async (name, number, options) => (await import('./commitDeployments.ts')).showLog(name, number, options));
  add(git, 'deploy <name>', 'deploy the head of the branch now, also after a failure or a rollback')
    .option('--pull <number>', 'deploy the preview of this pull request', wholeNumber)
    .option('--drop-variables', 'go on although variables of a Compose file lose their values')
    .option('--leave-data', 'go on although a renamed service gets an empty database, folder or store')
    .option(...withoutPointOption)
    .action(async (name, options) => (await import('./commitDeployments.ts')).redeploy(name, options));
  add(git, 'webhook <name>', 'print the address and the secret of the webhook, and the deploy key').action(
    async (name, options) => (await import('./follow.ts')).showAccess(name, options),
  );
  add(git, 'unfollow <name>', 'stop following, and remove the previews. The application keeps running').action(
    async (name, options) => (await import('./follow.ts')).unfollow(name, options),
  );
}

function addFollowCommand(git: Command, add: Add): void {
  add(git, 'follow', 'deploy a branch now and after each push. Run it again to change single settings')
    .argument('<name>', 'the application')
    .argument('[url]', 'the repository, by HTTPS or SSH (default: the followed one)')
    .option('--branch <name>', 'the branch (default: that of the repository)')
    .option('--folder <path>', 'the folder of the project. Commits that do not change it are skipped')
    .option(
      '--token-stdin',
      'read an access token from standard input: for a private repository, statuses and previews',
    )
    .option('--api <url>', 'the API of GitHub, Gitea or Forgejo, if it is not at the host of the repository')
    .option('--previews <number>', 'the most pull requests that get a preview; 0 removes them', wholeNumber)
    .option('--preview-env <file>', 'a file with the NAME=value lines that each preview gets')
    .option('--check', 'say what would run, and change nothing')
    .option('--env <name>', 'follow with the separate application APP-NAME, as in deploy')
    .option('--domain <[service=]address>', 'also serve it at this address, as in deploy; can be repeated', repeated)
    .option('--compose', 'use the Compose file, although the folder runs without it')
    .addOption(
      new Option('--dockerfile', 'use the Dockerfile, although the folder runs without it').conflicts([
        'compose',
        'file',
        'profile',
      ]),
    )
    .option('-f, --file <path>', 'a Compose file in the folder; repeat it to merge several', repeated)
    .option('--profile <name>', 'also run the Compose services of this profile; can be repeated', repeated)
    .option('--paths-as-volumes', 'make empty volumes of the absolute data paths in a Compose file')
    .option('--drop-privileges', 'run containers without the rights on the host that their file asks for')
    .action(async (name, url, options) => (await import('./follow.ts')).follow(name, url, options));
}
