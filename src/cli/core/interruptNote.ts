import { interruptedCode } from './exit.ts';

let current: string | undefined;

/** From now on, Ctrl-C ends the command with this note. The handler stays, so that no signal falls between two notes. */
export function setInterruptNote(note: string): void {
  if (current === undefined) process.once('SIGINT', exitWithNote);

  current = note;
}

function exitWithNote(): void {
  console.error(`\n${current}`);
  process.exit(interruptedCode);
}
