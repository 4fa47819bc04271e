import type { Command } from 'commander';

type Add = (parent: Command, usage: string, description: string) => Command;

export function addPointCommands(program: Command, add: Add): void {
  const points = add(program, 'points [name]', 'Show the restore points of all applications, or of one.')
    .option('--json', 'print them as JSON')
    .action(async (name, options) => (await import('./points.ts')).listPoints(name, options));

  add(points, 'create <name>', 'take a restore point of an application, with its release and all its data')
    .option('--note <text>', 'what the point is for')
    .action(async (name, options) => (await import('./points.ts')).createPoint(name, options));
  add(points, 'delete <name> <point>', 'delete a restore point, such as p3').action(async (name, point, options) =>
    (await import('./points.ts')).deletePoint(name, point, options),
  );
}
