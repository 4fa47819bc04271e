import { writeFileSync } from 'node:fs';
import { contextOfProject, projectContextFile } from '../connection/chosenContext.ts';
import { contextNames, currentContext, readLogin, removeLogin, setCurrentContext } from '../connection/storedLogin.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table } from '../core/format.ts';
import { contextVariable, tokenVariable } from './contextOption.ts';

/** Prints the systems for which this machine has a login, without their passwords. */
export function listContexts({ json }: { readonly json?: boolean }): void {
  const used = process.env[contextVariable] || contextOfProject('.')?.name || currentContext();
  const contexts = contextNames().map((name) => {
    const { user, isToken = false, contacts, ssh = {} } = readLogin(name)!;
    const machines = Object.values(ssh).map(({ destination }) => destination);

    return { name, isUsed: name === used, user, isToken, contacts, ssh: machines };
  });

  if (json) return printJson(contexts);
  if (contexts.length === 0) return console.log('This machine has no login. selfman login and machine add make one.');

  const rows = contexts.map(({ name, isUsed, user, isToken, contacts, ssh }) => [
    `${isUsed ? '*' : ' '} ${name}`,
    `${isToken ? 'token' : 'user'} ${user}`,
    ssh.length > 0 ? `ssh ${ssh.join(', ')}` : contacts.join(', '),
  ]);
  console.log(table(['  context', 'login', 'reached at'], rows));
  if (process.env[tokenVariable]) console.log(`${tokenVariable} is set, so commands use that instead.`);
}

export function useContext(name: string, { project }: { readonly project?: boolean }): void {
  checkExists(name);

  if (project) {
    writeFileSync(projectContextFile, `${name}\n`);
    return console.log(
      `Commands in this folder use ${name}. Commit ${projectContextFile}, so that your team's do too.`,
    );
  }

  setCurrentContext(name);
  console.log(`Commands use ${name}, unless they or their project name another context.`);
}

export function removeContext(name: string): void {
  checkExists(name);
  removeLogin(name);
  console.log(`The login of ${name} is removed from this machine. Its system still knows it.`);
}

function checkExists(name: string): void {
  const names = contextNames();
  if (!names.includes(name))
    throw new Exit(2, `There is no context ${name}. This machine has ${names.join(', ') || 'none'}.`);
}
