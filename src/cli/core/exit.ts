/** The exit code that shells give a program ended by SIGINT. */
export const interruptedCode = 130;

/** Ends the program with an exit code. The message is printed on standard error unless it is empty. */
export class Exit extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Keeps the program running when standard output fails, because its reader is gone or the disk of its file is full. */
export function ignoreBrokenPipe(): void {
  process.stdout.removeAllListeners('error').on('error', () => {});
}

/**
 * Keeps the program running after the signals of closed terminals and of log rotation. By default SIGHUP and SIGUSR2 end
 * it, and SIGUSR1 opens the debugger of Node to all users of the machine.
 */
export function ignoreHangUps(onSignal: (signal: string) => void): void {
  for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) process.on(signal, () => onSignal(signal));
  process.stderr.on('error', () => {});
}
