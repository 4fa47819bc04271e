import { closeSync, openSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { shellWord } from '../../../foundation/base/index.ts';
import { type DatabaseOrder, icuMajorMin } from '../../hosting/index.ts';
import { replaceFile } from '../data/index.ts';
import {
  hardMemoryFactor,
  nobodyUid,
  type Owner,
  type Print,
  type ProcessGroup,
  type StartRequest,
} from '../machine/index.ts';
import { ownerStatements } from './databaseOwner.ts';
import type { AdminLogin } from './gate/gate.ts';
import { extensionsBeside } from './installations.ts';
import { type DatabaseParts, PostgresHome, type ProgramOptions, type Scratch } from './postgresHome.ts';
import {
  accessRulesName,
  hostSettings,
  type Settings,
  settingsName,
  socketName,
  superuser,
  textOfSettings,
} from './settings.ts';

/** The server listens only on a socket in its folder, which other users cannot enter. */
const accessRules = 'local all all trust\nlocal replication all trust\n';

/** The shortest limit of the path of a socket on the supported systems. */
const socketPathBytesMax = 103;

type HostOptions = ProgramOptions & Pick<StartRequest, 'isNobody' | 'memoryGroup'>;

const asNobody: HostOptions = { isNobody: true };

/** A database that runs the programs of its machine, in a jail or as a user of its own. */
export class HostHome extends PostgresHome {
  readonly uid: number | undefined;
  readonly secretValues = [];
  readonly #owner: Owner;
  readonly #programs: string;
  readonly #memoryBytes: number;
  readonly #settings: Settings;

  /** `programs`: their folder. Throws if this machine cannot isolate them. */
  constructor(parts: DatabaseParts, { record, spec }: DatabaseOrder, programs: string, scratch?: Scratch) {
    super(parts, record, scratch);

    const { machine } = parts.context;
    const canIsolate = machine.shownIsolation({ isolation: 'any' }) !== 'none';
    if (!canIsolate && process.getuid?.() === 0)
      throw new Error(
        `PostgreSQL does not run as root, and this machine cannot isolate it: ${machine.advice}, or let other users pass through the parents of the peer's folder`,
      );

    this.#programs = programs;
    this.#memoryBytes = spec!.memoryBytes;
    this.#owner = { app: record.name, isolation: canIsolate ? 'any' : spec!.isolation };
    this.#settings = {
      ...hostSettings(this.#memoryBytes, extensionsBeside(programs)),
      hba_file: this.#accessRulesPath,
    };
    this.uid = machine.uidOf(this.#owner);
  }

  get socketFolder(): string {
    return this.#hasShortPath ? this.folder.own : `/proc/self/cwd/${basename(this.folder.own)}`;
  }

  shownPathOf(directory: string): string {
    return directory;
  }

  primaryLogin(): Promise<AdminLogin> {
    return this.parts.gate.adminLogin();
  }

  async create(directory: string, signal: AbortSignal): Promise<void> {
    const { record } = this;

    // Other collations differ between versions of the C library, and would corrupt the indexes of standbys.
    const locale = ['--encoding=UTF8', '--locale=C.UTF-8', '--lc-collate=C'];
    if (record.owner?.sortsByLanguage && record.major >= icuMajorMin)
      locale.push('--locale-provider=icu', '--icu-locale=en-US');

    await this.createEmpty(directory, ['-U', superuser, '--auth=trust', '--data-checksums', ...locale], signal);

    const input = Readable.from(ownerStatements(record).map((statement) => `${statement}\n`));
    const single = ['postgres', '--single', '-D', directory, '-c', 'exit_on_error=on', 'postgres'];
    await this.run(single, { ...asNobody, input }, signal);
  }

  async createEmpty(directory: string, options: readonly string[], signal: AbortSignal): Promise<void> {
    await this.folder.prepare(this.uid && nobodyUid);
    await this.run(['initdb', '-D', directory, ...options], asNobody, signal);
  }

  writeSettings(defaults: Settings, required: Settings): Promise<void> {
    return replaceFile(this.#settingsPath, textOfSettings({ ...this.#settings, ...defaults, ...required }), this.uid);
  }

  async startServer(directory: string, _fixed: Settings, print: Print): Promise<ProcessGroup> {
    await replaceFile(this.#accessRulesPath, accessRules, this.uid);

    const memoryGroup = this.parts.context.machine.memoryGroups?.create(hardMemoryFactor * this.#memoryBytes);
    const words = ['postgres', '-D', directory, '-c', `config_file=${this.#settingsPath}`];
    const group = await this.start(words, { memoryGroup }, print);

    void group.isGone.then(() => memoryGroup?.remove());
    return group;
  }

  connect(): Socket {
    if (this.#hasShortPath) return connect(join(this.folder.own, socketName));

    const folder = openSync(this.folder.own, 'r');
    return connect(`/proc/self/fd/${folder}/${socketName}`).once('close', () => closeSync(folder));
  }

  protected async start(
    [program, ...words]: readonly string[],
    options: HostOptions,
    print: Print,
  ): Promise<ProcessGroup> {
    const command = `exec ${[resolve(this.#programs, program!), ...words].map(shellWord).join(' ')}`;
    const { base, own } = this.folder;
    const readOnly = ['bin', 'lib', 'share'].map((name) => join(dirname(this.#programs), name));
    const env = { HOME: own, PATH: '/usr/bin:/bin', LANG: 'C.UTF-8', ...options.env };
    const request = { ...options, release: base, home: own, env, readOnly, isForData: true };

    return this.parts.context.machine.start({ ...this.#owner, command }, request, print);
  }

  get #hasShortPath(): boolean {
    return Buffer.byteLength(join(this.folder.own, socketName)) <= socketPathBytesMax;
  }

  get #settingsPath(): string {
    return join(this.folder.base, settingsName);
  }

  get #accessRulesPath(): string {
    return join(this.folder.base, accessRulesName);
  }
}
