import type { Command } from 'commander';

/** Lets a command behind another one use the options that both have, if they stand between the two. */
export function takeOuterOptions(command: Command): void {
  const { parent } = command;
  const shared = command.options.filter((option) => parent?.options.some(({ flags }) => flags === option.flags));
  for (const name of shared.map((option) => option.attributeName())) {
    if (command.getOptionValueSource(name) === 'cli' || parent?.getOptionValueSource(name) !== 'cli') continue;
    command.setOptionValueWithSource(name, parent.getOptionValue(name), 'cli');
  }
}
