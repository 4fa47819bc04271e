import type { Command } from 'commander';
import { visibleCommands } from '../core/helpGroups.ts';

/** The completions after the words of one command, such as `selfman user`. */
interface Choices {
  readonly path: string;
  readonly commands: readonly string[];
  readonly options: readonly string[];
  /** The options that take a value. */
  readonly valued: readonly string[];
}

function choicesOf(command: Command, path: string): readonly Choices[] {
  const commands = visibleCommands(command).map((one) => one.name());
  const options = [...command.options.flatMap(({ long }) => long ?? []), '--help'];
  const valued = command.options.flatMap(({ long, required }) => (required && long) || []);

  // Old spellings are not offered, but their options are completed.
  return [
    { path, commands, options, valued },
    ...command.commands.flatMap((one) =>
      [one.name(), ...one.aliases()].flatMap((name) => choicesOf(one, `${path} ${name}`)),
    ),
  ];
}

/** A script that completes commands and options, and file names where neither fits. */
export function completion(program: Command, shell: 'bash' | 'zsh' | 'fish'): string {
  const all = choicesOf(program, 'selfman');
  return shell === 'fish' ? forFish(all) : choicesFunction(all) + (shell === 'bash' ? forBash : forZsh);
}

/** Prints the choices for the last of its arguments, in bash and zsh. */
function choicesFunction(all: readonly Choices[]): string {
  const cases = all.map(
    ({ path, commands, options, valued }) =>
      `    '${path}') names='${commands.join(' ')}' flags='${options.join(' ')}' valued='${valued.join(' ')}' ;;`,
  );
  return `_selfman_choices() {
  local at=selfman names= flags= valued= before=
  while [ $# -gt 1 ]; do
    case "$at $1" in
      ${all.map(({ path }) => `'${path}'`).join('|')}) at="$at $1" ;;
    esac
    before=$1
    shift
  done
  case "$at" in
${cases.join('\n')}
  esac
  case " $valued " in
    *" \${before:-none} "*) return ;;
  esac
  case "$1" in
    -*) echo "$flags" ;;
    *) echo "$names" ;;
  esac
}
`;
}

const forBash = `_selfman() {
  COMPREPLY=($(compgen -W "$(_selfman_choices "\${COMP_WORDS[@]:1:COMP_CWORD}")" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _selfman selfman
`;

const forZsh = `_selfman() {
  compadd -- $(_selfman_choices "\${(@)words[2,CURRENT]}") || _files
}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
compdef _selfman selfman
`;

function forFish(all: readonly Choices[]): string {
  const lines = all.flatMap(({ path, commands, options, valued }) => {
    const where = `complete -c selfman -n 'test (__selfman_at) = "${path}"'`;
    const flags = (names: readonly string[]): string => names.map((name) => `-l ${name.slice(2)}`).join(' ');
    return [
      ...(commands.length > 0 ? [`${where} -f -a '${commands.join(' ')}'`] : []),
      ...(valued.length > 0 ? [`${where} -r -F ${flags(valued)}`] : []),
      `${where} ${flags(options.filter((option) => !valued.includes(option)))}`,
    ];
  });
  return `function __selfman_at
  set -l at selfman
  for word in (commandline -opc)[2..]
    contains -- "$at $word" ${all.map(({ path }) => `'${path}'`).join(' ')}; and set at "$at $word"
  end
  echo $at
end
${lines.join('\n')}
`;
}
