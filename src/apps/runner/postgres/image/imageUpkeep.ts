import { systemSettingsMs } from '../limits.ts';
import type { PostgresHome } from '../postgresHome.ts';
import type { PostgresServer } from '../postgresServer.ts';
import type { Settings } from '../settings.ts';
import { ImageHome } from './imageHome.ts';
import { logReplacedLogSize } from './risks.ts';
import {
  keepStartSettings,
  publishSystemSettings,
  restoreStartSettings,
  takeSystemSettings,
} from './systemSettings.ts';

/** With this message a standby ends, or stops its replay. */
const lowSettingPattern = /\b(max_\w+) = \d+ is a lower setting than on the \w+ server\D+(\d+)/;

/** `ALTER SYSTEM` accepts values with which no server starts. */
const badSettingPattern =
  /could not access file|could not load library|shared memory|invalid value for|contains errors/;

/** Keeps the server of a copy in step with its service, and with the settings that the application makes itself. */
export class ImageUpkeep {
  /** A standby needs limits at least as high as those in the log that it replays. */
  standbySettings: Settings = {};
  #restartReason: string | undefined;
  #comparedMs = Number.NEGATIVE_INFINITY;
  #hasReloaded = false;
  /** The last server that has answered. */
  #started: PostgresServer | undefined;
  #hasEarlierSettings = false;

  /** Returns why the server must restart now; undefined if it need not. */
  takeRestartReason(home: PostgresHome): string | undefined {
    const reason = this.#restartReason;
    this.#restartReason = undefined;
    if (!(home instanceof ImageHome && home.isOutdated)) return reason;

    this.standbySettings = {};
    return 'its service has changed, or its application restarts';
  }

  /** Reads the output of a standby. */
  onOutput(text: string): void {
    const [, name, value] = lowSettingPattern.exec(text) ?? [];
    if (name === undefined || this.standbySettings[name] === value) return;

    this.standbySettings = { ...this.standbySettings, [name]: value! };
    this.#restartReason = `the log of the primary needs ${name} = ${value}`;
  }

  /** Without a running server, no one could take a bad setting back. */
  async onEnd(server: PostgresServer): Promise<void> {
    if (server === this.#started || !badSettingPattern.test(server.ending!)) return;

    server.home.log('The next start leaves out the last changes of ALTER SYSTEM. Correct them, and restart.\n');
    this.#hasEarlierSettings = true;
    await restoreStartSettings(server);
  }

  async lead(server: PostgresServer): Promise<void> {
    if ((await this.#hasStarted(server)) && this.#isDue()) await publishSystemSettings(server);
  }

  /** A standby restarts for a new setting at once, because the primary may have done so before it failed. */
  async follow(server: PostgresServer): Promise<void> {
    if (!(await this.#hasStarted(server)) || !this.#isDue()) return;

    const pending = this.#hasReloaded ? await server.query('select from pg_settings where pending_restart') : [];
    if (pending?.length) this.#restartReason = 'ALTER SYSTEM has changed a setting that needs it';

    this.#hasReloaded = (await takeSystemSettings(server)) === 'changed';
  }

  /** Returns whether a promoted server has the last settings of the former primary. */
  async takeOver(server: PostgresServer): Promise<boolean> {
    this.#comparedMs = Number.NEGATIVE_INFINITY;

    return (await this.#hasStarted(server)) && (await takeSystemSettings(server)) !== undefined;
  }

  /** For a promoted server. Higher limits do no harm, and a restart would be a second outage. */
  logRaisedLimits({ home }: PostgresServer): void {
    for (const [name, value] of Object.entries(this.standbySettings))
      home.log(`It keeps ${name} = ${value}, which it needed as a standby, until selfman apps restart.\n`);
  }

  async #hasStarted(server: PostgresServer): Promise<boolean> {
    if (server === this.#started) return true;
    if (!(await keepStartSettings(server))) return false;

    // A reload takes the changes that need no restart.
    if (this.#hasEarlierSettings && (await takeSystemSettings(server)) === undefined) return false;

    this.#hasEarlierSettings = false;
    this.#started = server;
    await logReplacedLogSize(server);
    return true;
  }

  #isDue(): boolean {
    if (performance.now() - this.#comparedMs < systemSettingsMs) return false;

    this.#comparedMs = performance.now();
    return true;
  }
}
