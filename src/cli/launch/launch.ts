// The contract between the versions that start each other. Fields and kinds can only be added.

/** Tells a program that another version has started it. Its value is a `Launch` in JSON. */
export const launchVariable = 'SELFMAN_LAUNCH';

export interface Launch {
  /** The hash of the package that runs; missing for the global installation. */
  readonly running?: string | undefined;
  readonly globalVersion: string;
  /** The parent process is a launcher. */
  readonly hasLauncher?: true;
  /** How the version that ran before has failed. */
  readonly failure?: string | undefined;
}

/** The request of a peer to be started again, from the package `hash` or else from the global installation. */
export interface Restart {
  readonly kind: 'restart';
  readonly hash?: string | undefined;
  readonly failure?: string | undefined;
}

/** Messages of a peer to the process that started it. */
export type StartReport =
  | { readonly kind: 'progress'; readonly text: string }
  | { readonly kind: 'ready'; readonly address: string; readonly redis: string; readonly http: string };

/** Messages of a peer to its launcher. `stopping`: its coming exit is no failure. */
export type LauncherReport = StartReport | Restart | { readonly kind: 'heartbeat' | 'stopping' };

/** The only message of a launcher. Unlike a signal it does not count twice when Ctrl-C reaches both processes. */
export const stopMessage = 'stop';
