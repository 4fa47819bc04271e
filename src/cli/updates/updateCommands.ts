import { type Command, Option } from 'commander';

type Add = (parent: Command, usage: string, description: string) => Command;

export function addUpdateCommands(program: Command, add: Add): void {
  const updates = add(program, 'updates [name]', 'Show newer images of applications, and what their rehearsals showed.')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./updates.ts')).listUpdates(name, options));

  add(updates, 'check [name]', 'ask the registries of one application, or of all, now').action(async (name, options) =>
    (await import('./updates.ts')).checkUpdates(name, options),
  );
  add(updates, 'rehearse <name>', 'try the newer images of APP or APP.SERVICE on a copy, and change nothing').action(
    async (name, options) => (await import('./updates.ts')).rehearseUpdates(name, options),
  );
  add(updates, 'apply <name>', 'rehearse the newer images of APP or APP.SERVICE, and apply those that pass now')
    .option('--accept-unknown', 'also after a rehearsal that has proved nothing. A failed start is still undone')
    .action(async (name, options) => (await import('./updates.ts')).applyUpdates(name, options));
}

export function addUpdateOptions(deploy: Command): void {
  deploy
    .addOption(
      new Option(
        '--rehearse',
        'try the release on a copy of the application and its data, and deploy nothing',
      ).conflicts(['check', 'init', 'expires', 'dataFrom', 'withJobs']),
    )
    .addOption(
      new Option(
        '--upgrade-postgres',
        'give databases the later major version that the file names, after a rehearsal. The application stops meanwhile',
      ).conflicts(['expires', 'dataFrom', 'withJobs']),
    )
    .option('--accept-unknown', 'with --upgrade-postgres: also after a rehearsal that has proved nothing')
    .option('--exact-images', 'take the images that the file names, although updates have replaced or rejected them');
}
