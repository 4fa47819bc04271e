import { version } from '../../management/httpApi/index.ts';
import { interruptedCode } from '../core/exit.ts';
import { type Launch, type LauncherReport, launchVariable, type StartReport, stopMessage } from './launch.ts';
import { heartbeatMs } from './limits.ts';

/** The link of a peer to whatever has started it: a terminal, systemd, `selfman cluster` or a launcher. */
export class ParentProcess {
  readonly launch: Launch;
  /** Resolves when the peer is to stop gracefully. A second signal ends the process at once. */
  readonly stopping: Promise<'signal'>;
  isStopping = false;
  #heartbeat: NodeJS.Timeout | undefined;

  constructor() {
    const launch = process.env[launchVariable];
    this.launch = launch === undefined ? { globalVersion: version } : JSON.parse(launch);
    delete process.env[launchVariable];

    this.stopping = new Promise((resolve) => this.#listen(() => resolve('signal')));
    void this.stopping.then(() => {
      this.isStopping = true;
      return this.tellLauncher({ kind: 'stopping' });
    });
  }

  tell(report: StartReport): void {
    void send(report);
  }

  async tellLauncher(report: LauncherReport): Promise<void> {
    // A version that hangs in its stop must not keep the next one from starting.
    clearInterval(this.#heartbeat);
    if (this.launch.hasLauncher) await send(report);
  }

  startHeartbeats(): void {
    if (this.launch.hasLauncher) this.#heartbeat = setInterval(() => send({ kind: 'heartbeat' }), heartbeatMs).unref();
  }

  /** An open channel to the parent keeps the process running. */
  close(): void {
    process.off('disconnect', die);
    if (process.connected) process.disconnect?.();
  }

  #listen(stop: () => void): void {
    let signals = 0;
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.on(signal, () => {
        signals++;
        if (signals > 1) process.exit(interruptedCode);
        stop();
      });
    }

    process.on('disconnect', this.launch.hasLauncher ? die : stop);
    if (!this.launch.hasLauncher) return;

    process.on('message', (message) => message === stopMessage && stop());
    if (!process.connected) die();
  }
}

/** To kill the launcher is to kill the peer, whose next start needs the folder and the ports at once. */
function die(): void {
  process.kill(process.pid, 'SIGKILL');
}

/** A failure means that the parent has just died, and `disconnect` follows. */
function send(report: LauncherReport): Promise<void> {
  return new Promise((resolve) => {
    if (process.connected) process.send?.(report, () => resolve());
    else resolve();
  });
}
