import { type Command, Option } from 'commander';
import { chooseContext, chooseToken, contextOfProject } from '../connection/chosenContext.ts';
import { Exit } from '../core/exit.ts';

export const tokenVariable = 'SELFMAN_TOKEN';
export const contextVariable = 'SELFMAN_CONTEXT';

export const contextOption = new Option('--context <name>', 'the system, by its name in selfman context').env(
  contextVariable,
);

/** These work on the folder of a peer. */
const localCommands = ['service', 'ca'];

/** Adds the option to each command that finds its peers by `dataOfPeers`. */
export function addContextOptions(parent: Command, dataOfPeers: Option): void {
  for (const command of parent.commands) {
    const isRemote = command.options.includes(dataOfPeers) && !localCommands.includes(command.name());
    if (isRemote && !command.options.some(({ long }) => long === contextOption.long)) command.addOption(contextOption);

    addContextOptions(command, dataOfPeers);
  }
}

/** The first of these decides: `--context` or `--data`, the token, the variable of the context, the project. */
export async function chooseSystem(command: Command): Promise<void> {
  if (!command.options.some(({ long }) => long === contextOption.long)) return;

  const { context, http } = command.opts<{ context?: string; http?: string }>();
  const isTyped = (option: string): boolean => command.getOptionValueSource(option) === 'cli';
  const token = process.env[tokenVariable];
  // It replaces a context, so the folder in which it happens to run must not choose one.
  const isLogin = command.name() === 'login';

  if (isTyped('context')) {
    if (isTyped('data')) throw new Exit(2, '--context and --data each name a system. Give only one of them.');
    if (!isTyped('http')) command.setOptionValue('http', undefined);

    return chooseContext({ name: context!, source: '--context' });
  }

  if (isTyped('data')) return;
  if (token && !isLogin) {
    const { loginFrom } = await import('./login.ts');
    return chooseToken(await loginFrom(token, tokenVariable, http));
  }

  if (context) return chooseContext({ name: context, source: contextVariable });
  if (isLogin || http !== undefined || command.getOptionValueSource('data') === 'env') return;

  const ofProject = contextOfProject(command.name() === 'deploy' ? command.processedArgs[0] : '.');
  if (ofProject !== undefined) chooseContext(ofProject);
}
