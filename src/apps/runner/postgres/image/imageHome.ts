import { lchownSync, mkdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join, posix } from 'node:path';
import { assert } from '../../../../foundation/base/index.ts';
import { type Database, settingsInCommand } from '../../../hosting/index.ts';
import { replaceFile } from '../../data/index.ts';
import { ErrorTail, type Print, type ProcessGroup, privateDirectoryMode, remove } from '../../machine/index.ts';
import type { AdminLogin } from '../gate/gate.ts';
import { creationMsMax, shutdownMsMax } from '../limits.ts';
import { type DatabaseParts, PostgresHome, type ProgramOptions, type Scratch } from '../postgresHome.ts';
import { accessRulesName, type Settings, settingsName, socketName, textOfSettings } from '../settings.ts';
import { adoptionScript } from './adoption.ts';
import { gateAddress, shownSettingsFolder, shownSocketFolder, socketOf } from './containerPaths.ts';
import { portsOfServer } from './imagePrograms.ts';
import { accessRulesFor, enforcedSettings, serverWordsFor, withoutReserved } from './imageSettings.ts';
import type { ImageRun, ServerImage } from './serverImage.ts';
import { connectWithoutLink } from './socketFile.ts';

/** The entry point runs a script that is not executable in its own shell. */
const exitInScript = 'its entry point ended early. If an init script calls exit, make that script executable';

/** A database that runs the programs of its image. PG-13: they can change only one data directory and their socket. */
export class ImageHome extends PostgresHome {
  readonly image: ServerImage;
  readonly uid: number;
  readonly socketFolder = shownSocketFolder;
  readonly #ofCommand: Settings;
  readonly #isScratch: boolean;

  /** Throws if the command of the image does not fit a managed database. */
  constructor(parts: DatabaseParts, record: Database, image: ServerImage, scratch?: Scratch) {
    super(parts, record, scratch);
    assert(image.build!.major === record.major, 'the files of a database choose its image');

    const settings = settingsInCommand(image.command);
    if (!settings.ok) throw new Error(settings.error);

    this.image = image;
    this.uid = image.uid;
    this.#ofCommand = settings.value;
    this.#isScratch = scratch !== undefined;
  }

  get secretValues(): readonly string[] {
    return this.image.secretValues;
  }

  get isOutdated(): boolean {
    return this.parts.images.hasSuccessor(this.record, this.image);
  }

  shownPathOf(): string {
    return posix.resolve('/', this.image.variables['PGDATA']!);
  }

  async primaryLogin(): Promise<AdminLogin> {
    return { ...(await this.parts.gate.adminLogin()), ...gateAddress };
  }

  async create(directory: string, signal: AbortSignal): Promise<void> {
    await this.folder.prepare(this.uid);
    await this.#runEntryPoint(directory, AbortSignal.any([signal, AbortSignal.timeout(creationMsMax)]));
    await this.run(['/bin/sh', '-ec', adoptionScript(this.image.build!)], { directory }, signal);
  }

  async createEmpty(directory: string, options: readonly string[], signal: AbortSignal): Promise<void> {
    await this.folder.prepare(this.uid);
    await this.run(['initdb', ...options], { directory }, signal);
    await this.run(['/bin/sh', '-ec', adoptionScript(this.image.build!)], { directory }, signal);
  }

  /** The file repeats the command line, or each reload would complain of the difference. */
  writeSettings(defaults: Settings, required: Settings): Promise<void> {
    const include = this.#ofCommand['config_file'] ?? `${this.shownPathOf()}/postgresql.conf`;

    return this.#writeFile(settingsName, textOfSettings({ include, ...defaults, ...this.#commandLine, ...required }));
  }

  async startServer(directory: string, fixed: Settings, print: Print): Promise<ProcessGroup> {
    await this.#writeFile(accessRulesName, accessRulesFor(this.image.variables));
    await remove(this.#sockets);

    // The ID in it is from another container, and may now be that of a shell.
    await remove(join(directory, 'postmaster.pid'));

    const words = serverWordsFor({
      ...this.#commandLine,
      ...fixed,
      config_file: `${shownSettingsFolder}/${settingsName}`,
    });
    const run = { kind: 'server', words, env: { PGHOST: '127.0.0.1' }, ...this.#accessTo(directory) } as const;

    // Jobs in a restored backup must not act on the outside.
    return this.image.start({ ...run, reachesOutside: !this.#isScratch }, print);
  }

  connect(): Socket {
    return connectWithoutLink(join(this.#sockets, socketName));
  }

  protected start(
    words: readonly string[],
    { directory, env, input, reachesPrimary }: ProgramOptions,
    print: Print,
  ): Promise<ProcessGroup> {
    const run = { kind: 'tool', words, input, env: { PGDATA: this.shownPathOf(), ...env } } as const;
    const gate = reachesPrimary && { socket: socketOf(this.parts.gate) };

    return this.image.start({ ...run, ...this.#accessTo(directory), ...gate }, print);
  }

  /** The entry point sets the database up as under Docker, and then starts a server, which has no clients here. */
  async #runEntryPoint(directory: string, signal: AbortSignal): Promise<void> {
    const { synchronous_standby_names: _absent, ...settings } = this.#ofCommand;
    const words = serverWordsFor({ ...settings, log_line_prefix: '' });
    const tail = new ErrorTail([]);
    const run = { kind: 'creation', words, folders: this.#accessTo(directory).folders, reachesOutside: true } as const;
    const group = await this.image.start(run, this.printTo(tail, true));

    try {
      const ports = await portsOfServer(group, signal);
      if (ports.length === 0) {
        const { code, text } = await group.ended;
        const ending = tail.explain(text, this.secretValues);
        throw new Error(code === 0 ? exitInScript : `its entry point ended with ${ending}`);
      }

      await group.end(shutdownMsMax);
    } finally {
      await group.kill();
    }
  }

  get #commandLine(): Settings {
    const { config_file: _included, ...own } = withoutReserved(this.#ofCommand);

    return { ...own, ...enforcedSettings, data_directory: this.shownPathOf() };
  }

  get #sockets(): string {
    return join(this.folder.base, 'sockets');
  }

  get #settings(): string {
    return join(this.folder.base, 'settings');
  }

  #accessTo(directory: string | undefined): Pick<ImageRun, 'folders' | 'socket'> {
    const folders: ImageRun['folders'] = [
      { source: this.#settings, target: shownSettingsFolder, isReadOnly: true },
      { source: this.#sockets, target: shownSocketFolder },
      ...(directory === undefined ? [] : [{ source: directory, target: this.shownPathOf() }]),
    ];
    for (const { source } of folders) this.#makeFolder(source);

    return { folders, socket: this.#isScratch ? undefined : socketOf(this.parts.gate) };
  }

  #writeFile(name: string, text: string): Promise<void> {
    this.#makeFolder(this.#settings);

    return replaceFile(join(this.#settings, name), text, this.uid);
  }

  #makeFolder(path: string): void {
    mkdirSync(path, { recursive: true, mode: privateDirectoryMode });
    lchownSync(path, this.uid, this.uid);
  }
}
