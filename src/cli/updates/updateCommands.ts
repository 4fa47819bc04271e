import type { Command } from 'commander';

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
