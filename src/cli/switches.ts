import type { Command } from 'commander';

/**
 * Reads the value of boolean flags from environment variables. Without this the parser turns a flag on whenever its
 * variable exists.
 */
export function readSwitches(command: Command): void {
  for (const option of command.options) {
    const name = option.attributeName();
    if (!option.isBoolean() || command.getOptionValueSource(name) !== 'env') continue;

    const text = process.env[option.envVar!]!;
    const isOn = switchIn(text);
    if (isOn === undefined) {
      command.error(
        `error: invalid ${option.envVar}: ${text}. Use 1 or true to turn ${option.long} on, 0 or false to turn it off.`,
      );
    }

    command.setOptionValueWithSource(name, isOn, 'env');
  }
}

function switchIn(text: string): boolean | undefined {
  if (['1', 'true'].includes(text.toLowerCase())) return true;
  return ['0', 'false', ''].includes(text.toLowerCase()) ? false : undefined;
}
