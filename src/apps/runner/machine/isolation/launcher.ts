import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import type { Assignment, Isolation } from '../../../hosting/index.ts';
import { buildNiceness, probeMsMax } from '../limits.ts';
import { type Mark, markVariable } from '../processTable.ts';
import type { Terminal } from '../terminal.ts';
import { AppUsers } from './appUsers.ts';
import { containerRoot } from './containerUsers.ts';
import { containerJail, jailAdvice, jailArguments, type Places, treesOfJail } from './jail.ts';
import type { MemoryGroup } from './memoryGroups.ts';
import { closeToOthers, storesName } from './permissions.ts';
import { unprivilegedStart } from './unprivilegedStart.ts';

/** The command line and user with which a command is started. */
export interface Launch {
  readonly words: readonly string[];
  /** The user that the first process runs as; undefined: that of the peer. */
  readonly uid: number | undefined;
  /** Finds processes that have left the process group. A jail needs none. */
  readonly mark?: Mark;
  readonly isJailed?: boolean;
  /** For a container: only its first process gets this signal. Otherwise all processes get SIGTERM. */
  readonly stopSignal?: number;
}

/** A command of an application. */
interface LaunchRequest extends Pick<Assignment, 'app' | 'localPorts'> {
  readonly isolation: Isolation;
  readonly command: string;
  readonly shell?: 'bash' | undefined;
  /** It is opened within the isolation, so that Ctrl-C reaches only the command. */
  readonly terminal?: Terminal | undefined;
  readonly env: Readonly<Record<string, string>>;
  readonly places: Places;
  readonly memoryGroup?: MemoryGroup | undefined;
  /** Its `oom_score_adj`; missing: that of the peer. */
  readonly oomScore?: number;
  /** It runs as the system user `nobody`, because it needs an entry in `/etc/passwd`. */
  readonly isNobody?: boolean | undefined;
  /** In a jail it can read its own files whatever their modes. */
  readonly ignoresModes?: boolean | undefined;
  /** Its jail runs as the user of `offlineUidOf`. */
  readonly isOffline?: true | undefined;
}

export const nobodyUid = 65_534;

const systemFolders = ['/usr/bin', '/bin'];
/** It counts only within the user namespace. Without the drop, root would pass on all its capabilities. */
const readCapability = ['--cap-drop', 'ALL', '--cap-add', 'CAP_DAC_READ_SEARCH'];
const hiddenPrefix = 'SELFMAN_ENV_';
/** No application has this name. */
const probeApp = '_probe';

/** Isolates commands from their peer and from other applications, as far as this machine allows. */
export class Launcher {
  /** The strongest isolation that this machine supports. */
  readonly isolation: Isolation;
  /** Tells the operator how to enable jails on this machine. */
  readonly advice: string;
  /** Why applications run as root of this machine; undefined if they do not. */
  readonly rootReason: string | undefined;
  /** Whether jails get a user of their own on the host, instead of the peer's. */
  #hasJailUsers = process.getuid?.() === 0;
  readonly #users: AppUsers;
  readonly #perl = findProgram('perl', [], systemFolders.join(delimiter));
  readonly #bwrap = findProgram('bwrap');
  readonly #setpriv = findProgram('setpriv', systemFolders);
  /** The `setpriv` of BusyBox only sets no-new-privileges. */
  readonly #canSetGroups = this.#setpriv !== undefined && /--groups/.test(helpOf(this.#setpriv));

  /** `data`: the folder of the peer, `apps`: the one for applications in it. */
  constructor(data: string, apps: string) {
    this.#users = new AppUsers(join(apps, 'users'));
    const others = readdirSync(data)
      .map((name) => join(data, name))
      .filter((path) => path !== apps && path !== join(data, storesName));

    let jailError = this.#bwrap === undefined ? undefined : this.#probe('jail', apps, others);
    if (jailError && this.#hasJailUsers) {
      // Built releases need a jail, so one that runs as root does less harm than none.
      this.rootReason = `its jails get no user of their own: ${jailError}`;
      this.#hasJailUsers = false;
      jailError = this.#probe('jail', apps, others);
    }
    this.advice = jailAdvice(jailError);

    if (jailError === '') this.isolation = 'jail';
    else if (process.getuid?.() !== 0) this.isolation = 'none';
    else {
      for (const path of others) closeToOthers(path);
      this.isolation = this.#probe('user', apps, others) === '' ? 'user' : 'none';
      this.rootReason = this.isolation === 'user' ? undefined : `it has no jails: ${this.advice}`;
    }
  }

  /**
   * Returns the user on the host that runs the processes of an application; undefined: that of the peer. A jail with
   * other grants gets another user, so a new release does not pass its checks with the grants of the old one.
   */
  processUidOf(
    { app, localPorts = [] }: Pick<Assignment, 'app' | 'localPorts'>,
    isolation: Isolation,
  ): number | undefined {
    if (isolation !== 'jail' || !this.#hasJailUsers) return this.uidOf(app, isolation);

    return this.#users.jailUidOf([app, ...localPorts].join(' '));
  }

  /** Returns a user for the jails of an application that no process with a network has; undefined if there can be none. */
  offlineUidOf(app: string): number | undefined {
    return this.isolation === 'jail' && this.#hasJailUsers ? this.#users.offlineUidOf(app) : undefined;
  }

  /** Returns the user who owns the files of an application on disk; undefined: that of the peer. */
  uidOf(app: string, isolation: Isolation): number | undefined {
    if (isolation === 'container') return containerRoot;
    return isolation === 'user' ? this.#users.uidOf(app) : undefined;
  }

  /**
   * Returns the launch and its environment. The wrapper programs run with the peer's rights, so variables such as
   * `LD_PRELOAD` pass through them under other names. Values never appear in the arguments, which every user can read.
   */
  launch(request: LaunchRequest): Launch & { readonly env: Record<string, string> } {
    const { command, shell, terminal, places, memoryGroup, oomScore } = request;
    const { words: isolating, ...launch } = this.#isolate(request);
    const variables = Object.entries(request.env).filter(([name]) => /^[A-Za-z_]\w*$/.test(name));
    const restore = variables.map(
      ([name]) => `command export ${name}="$${hiddenPrefix}${name}"; unset ${hiddenPrefix}${name}; `,
    );
    const bash = shell === 'bash' ? findProgram('bash', systemFolders, '') : undefined;
    const nice = places.packages === undefined ? undefined : findProgram('nice', systemFolders);
    // Only Linux has that file.
    const score = oomScore === undefined ? '' : `{ echo ${oomScore} > /proc/self/oom_score_adj; } 2> /dev/null; `;
    const own = [...(bash === undefined ? ['/bin/sh'] : [bash, '--norc']), '-c', command];
    const words = [
      ...(memoryGroup === undefined ? [] : ['/bin/sh', '-c', 'echo $$ > "$0"; exec "$@"', memoryGroup.processesFile]),
      ...(nice === undefined ? [] : [nice, '-n', String(buildNiceness)]),
      ...isolating,
      ...['/bin/sh', '-c', `umask 077; ${score}${restore.join('')}exec "$@"`, 'sh'],
      ...(terminal?.around(own) ?? own),
    ];
    const env = Object.fromEntries(variables.map(([name, value]) => [hiddenPrefix + name, value]));
    if (launch.mark?.kind === 'variable') env[markVariable] = String(launch.mark.id);
    return { ...launch, words, env };
  }

  #isolate(request: LaunchRequest): Launch {
    const { app, isolation, places, isNobody } = request;
    if (isolation === 'container') {
      const bwrap = findProgram('bwrap');
      if (bwrap === undefined) throw new Error('the files of containers need: apt install bubblewrap');
      return { words: containerJail(bwrap, places), uid: undefined, isJailed: true };
    }

    if (isolation === 'jail') return { words: this.#jailWords(request), uid: undefined, isJailed: true };

    const uid = isNobody && isolation === 'user' ? nobodyUid : this.uidOf(app, isolation);
    const mark: Mark = { kind: 'variable', id: randomInt(10 ** 13, 10 ** 14) };
    if (uid === undefined || this.#setpriv === undefined) return { words: [], uid, mark };

    const setpriv = [this.#setpriv, '--no-new-privs'];
    if (!this.#canSetGroups) return { words: setpriv, uid, mark };

    // A process cannot drop a supplementary group.
    const id = this.#users.newGroup();
    const words = [...setpriv, `--reuid=${uid}`, `--regid=${uid}`, `--groups=${id}`, '--'];
    return { words, uid: undefined, mark: { kind: 'group', id } };
  }

  #jailWords({ app, localPorts, places, isNobody, ignoresModes, isOffline }: LaunchRequest): readonly string[] {
    const bwrap = realpathSync(this.#bwrap!);
    // A setuid bwrap grants no capabilities.
    const isSetuid = (statSync(bwrap).mode & 0o4000) !== 0;
    const capabilities = ignoresModes && !isSetuid ? readCapability : [];
    const words = [bwrap, ...capabilities, ...jailArguments(places, undefined, isNobody ? nobodyUid : undefined)];

    const uid = isOffline ? this.offlineUidOf(app) : this.processUidOf({ app, localPorts }, 'jail');
    if (uid === undefined) return words;
    if (this.#perl === undefined) throw new Error('perl is missing');

    return [...unprivilegedStart(this.#perl, uid, treesOfJail(bwrap, words)), ...words];
  }

  /** Returns why Node does not start, or can read one of `others`; empty if the isolation works. */
  #probe(isolation: Isolation, apps: string, others: readonly string[]): string {
    // The result lasts, so the probe must also work on a full disk. It makes no folder of its own.
    const place = join(apps, 'run');
    // Each of these may be on a file system of its own.
    const folders = [join(apps, 'releases'), join(apps, '..', storesName)].filter(existsSync);
    const mounts = folders.map((path) => ({ source: path, target: path }));

    try {
      const paths = Object.fromEntries(others.map((path, i) => [`OTHER${i}`, path]));
      const checks = Object.keys(paths).map((name) => `[ ! -r "$${name}" ] && `);
      const { words, uid, env } = this.launch({
        app: probeApp,
        isolation,
        places: { release: place, own: place, mounts },
        command: `cd "$PLACE" && ${checks.join('')}"$NODE" -v`,
        env: { ...paths, PLACE: place, NODE: process.execPath },
      });
      const options = { timeout: probeMsMax, env, ...(uid !== undefined && { uid, gid: uid }) };
      const { status, stderr, error } = spawnSync(words[0]!, words.slice(1), options);
      return status === 0 ? '' : (error?.message ?? (String(stderr).trim().split('\n')[0] || `exit code ${status}`));
    } catch (error) {
      return (error as Error).message;
    }
  }
}

/** Relative folders of `PATH` are skipped: they would lead into a release. */
export function findProgram(
  name: string,
  more: readonly string[] = [],
  path = process.env['PATH'] ?? '',
): string | undefined {
  const folders = [...path.split(delimiter).filter(isAbsolute), ...more];
  return folders.map((folder) => join(folder, name)).find(existsSync);
}

function helpOf(program: string): string {
  return String(spawnSync(program, ['--help'], { timeout: probeMsMax }).stdout);
}
