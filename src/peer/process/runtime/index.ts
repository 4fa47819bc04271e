/** The runner of this machine, and the files that it gets. */

export { AppRuntime } from './appRuntime.ts';
export { AppStore, type Update } from './appStore.ts';
export { buildName } from './buildFolders.ts';
export type { InputOutcome } from './clientCommand.ts';
export { type Clearance, HostRunner, type SavedImage } from './hostRunner.ts';
export { RunnerData } from './runnerData.ts';
export { type Client, printLine, type WebhookHost } from './runnerProcess.ts';
