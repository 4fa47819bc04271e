import type { Command, SimpleCommand } from './command.ts';

/** TX-32: returns a transaction that has no effect if one of its changes fails. Only those that read nothing can. */
export function withSuccessChecks(command: Command): Command {
  if (command.kind !== 'transaction') return command;

  const keys = new Set(command.commands.flatMap((one) => (mayFail(one) ? one.key : [])));
  const checks = [...keys].map((key) => ({ kind: 'checkSuccess', key }) as const);

  return checks.length === 0 ? command : { ...command, commands: [...command.commands, ...checks] };
}

function mayFail(command: SimpleCommand): command is SimpleCommand & { readonly key: string } {
  return command.kind === 'increment' || command.kind === 'collectionEdit';
}

export function hasSuccessChecks({ commands }: { readonly commands: readonly SimpleCommand[] }): boolean {
  return commands.some(({ kind }) => kind === 'checkSuccess');
}
