import type { Command } from 'commander';
import { visibleCommands } from './helpGroups.ts';

/** Replaces three usage errors. Call it after all commands are added, because later ones would inherit it. */
export function addCommandHints(program: Command): void {
  hideArguments(program);

  const groups = program.commands.filter((command) => command.commands.length > 0);

  // Commander guesses by spelling alone, and so offers restore for restart.
  replaceError(program, 'unknown command', (word) => {
    const owners = groups.filter((group) => subcommandsOf(group).includes(word));
    const lines = owners.map((group) => `selfman ${group.name()} ${word}`);

    return lines.length === 0 ? undefined : `unknown command '${word}'. Did you mean ${lines.join(' or ')}?`;
  });

  // A group that has an action of its own takes an unknown subcommand for an argument.
  for (const group of groups)
    replaceError(group, 'too many arguments', (word) => {
      const otherCause = group.registeredArguments.length > 0 ? ', or too many arguments' : '';
      return `unknown command '${word}'${otherCause}. Commands of selfman ${group.name()}: ${subcommandsOf(group).join(', ')}.`;
    });
}

/** Commander repeats surplus arguments in its error, and one of them may be a secret. */
function hideArguments(command: Command): void {
  const writeErr = (text: string) =>
    process.stderr.write(text.replace(/(too many arguments.*? but got \d+): .*/s, '$1.\n'));

  command.configureOutput({ writeErr });
  for (const subcommand of command.commands) hideArguments(subcommand);
}

function subcommandsOf(group: Command): string[] {
  return visibleCommands(group).map((command) => command.name());
}

/** `textFor` gets the first argument of the command, and returns undefined to keep the message. */
function replaceError(command: Command, start: string, textFor: (word: string) => string | undefined): void {
  command.configureOutput({
    outputError: (message, write) => {
      const text = message.startsWith(`error: ${start}`) ? textFor(command.args[0]!) : undefined;
      write(text === undefined ? message : `error: ${text}\n`);
    },
  });
}
