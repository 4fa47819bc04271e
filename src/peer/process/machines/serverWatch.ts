import { existsSync, readFileSync, statSync } from 'node:fs';
import { machine } from 'node:os';
import { attempt, shellWord } from '../../../foundation/base/index.ts';
import { publishFileSync } from '../../../foundation/disk/index.ts';
import type { NodeArchive, NodeSource, ServerReport } from '../../../management/httpApi/index.ts';
import { asLine, type Backlog, backlogAfter, type Preparation, searchMs } from '../../maintenance/index.ts';
import {
  checksumsBytesMax,
  curlCommand,
  downloadScript,
  hashFileName,
  inspectionScript,
  isEarlier,
  latestChecksumsUrl,
  lockFile,
  mirrorMarkFile,
  nextNodeFolder,
  nodeArchive,
  nodeFolder,
  nodeScript,
  officialMirror,
  parseInspection,
  refreshScript,
  runScript,
} from '../../server/index.ts';
import { firstSearchMs } from './limits.ts';

/** The findings that outlast a restart, so that no age begins anew and no alert wavers. */
interface Findings {
  readonly server?: ServerReport | undefined;
  readonly backlog: Backlog;
  readonly newerNode?: NodeArchive | undefined;
  readonly searchProblem?: string | undefined;
  /** Why it has not begun its turn in the last window. */
  readonly obstacle?: string | undefined;
}

export interface ServerWatchHost {
  /** The file for its findings. */
  readonly path: string;
  readonly stopped: AbortSignal;
  /** The time on which the peers agree. */
  nowMs(): number;
}

const nodeVersion = process.versions.node;

/** Whether this peer runs on a Node that `machine add` has installed. */
export const hasOwnNode = process.execPath.startsWith(`${nodeFolder}/`);

/** Finds out what is outdated on this machine, and downloads it. It installs nothing. */
export class ServerWatch {
  readonly #host: ServerWatchHost;
  #findings: Findings;
  #searchAtMs = performance.now() + firstSearchMs;
  /** The times of the files that change with the packages, at the last inspection. */
  #inspected: string | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(host: ServerWatchHost) {
    this.#host = host;
    this.#findings = { backlog: {}, ...attempt(() => JSON.parse(readFileSync(host.path, 'utf8'))) };
  }

  get findings(): Findings {
    return this.#findings;
  }

  noteObstacle(obstacle: string | undefined): void {
    this.#store({ obstacle });
  }

  /** Searches when that is due, and inspects after each change of the packages. */
  async watch(maySearch: boolean): Promise<void> {
    if (maySearch && performance.now() >= this.#searchAtMs) await this.#inTurn(() => this.#search());

    const { server } = this.#findings;
    if (this.#inspected !== changeTimes()) await this.inspect();
    else if (server !== undefined) this.#note(server);
  }

  /** Rejects if the machine cannot be inspected. */
  inspect(): Promise<ServerReport> {
    return this.#inTurn(async () => {
      const times = changeTimes();
      const output = await runScript(inspectionScript, this.#host.stopped);
      if (!output.ok) throw new Error(`its machine cannot be inspected: ${output.error}`);

      const found = parseInspection(output.value);
      const { newerNode, searchProblem } = this.#findings;
      const isNewer = newerNode !== undefined && isEarlier(nodeVersion, newerNode.version);
      const server = {
        ...found,
        nodeVersion,
        newerNode: isNewer ? newerNode : undefined,
        checkProblem: found.checkProblem ?? searchProblem,
      };

      this.#inspected = times;
      this.#note(server);
      return server;
    });
  }

  /** Searches and downloads, so that a mirror that is down costs no drain. `source`: the Node that an operator wants. */
  async prepare(source: NodeSource | undefined): Promise<Preparation> {
    const { stopped } = this.#host;
    await this.#inTurn(() => this.#search());

    const server = await this.inspect();
    const packages =
      server.updates === 0 || server.changesRelease ? undefined : await runScript(downloadScript, stopped);
    if (packages?.ok === false) return { kind: 'failed', reason: `it cannot download its updates: ${packages.error}` };

    const wanted = source && nodeArchive(source, machine());
    if (wanted?.ok === false) return { kind: 'failed', reason: wanted.error };

    const node = wanted?.value ?? server.newerNode;
    if (node === undefined) return { kind: 'ready', server, node };

    const fetched = await runScript(`flock ${lockFile} sh -ec ${shellWord(nodeScript(node, nextNodeFolder))}`, stopped);
    const isInstalled = attempt(() => readFileSync(`${nodeFolder}/${hashFileName}`, 'utf8').trim()) === node.sha256;
    if (fetched.ok) return { kind: 'ready', server, node: isInstalled ? undefined : node };

    // The packages must not wait for Node.
    const reason = `it cannot get Node ${node.version}: ${fetched.error}`;
    return source === undefined
      ? { kind: 'ready', server: { ...server, checkProblem: reason }, node: undefined }
      : { kind: 'failed', reason };
  }

  /** One source that fails does not keep the updates of the others away. */
  async #search(): Promise<void> {
    const { stopped } = this.#host;
    this.#searchAtMs = performance.now() + searchMs;
    this.#inspected = undefined;

    const lists = await runScript(refreshScript('-o APT::Update::Error-Mode=any'), stopped);
    const { newerNode, problem } = await latestNode(stopped);
    if (stopped.aborted) return;

    const searchProblem = lists.ok ? problem : `apt cannot fetch its lists: ${lists.error}`;
    this.#store({ newerNode, searchProblem: searchProblem && asLine(searchProblem) });
  }

  #note(server: ServerReport): void {
    this.#store({ server, backlog: backlogAfter(this.#findings.backlog, server, this.#host.nowMs()) });
  }

  #store(changes: Partial<Findings>): void {
    const before = JSON.stringify(this.#findings);
    this.#findings = { ...this.#findings, ...changes };

    const text = JSON.stringify(this.#findings);
    if (text !== before) attempt(() => publishFileSync(this.#host.path, text, 0o600));
  }

  /** An inspection that began before an installation must not overwrite a later one. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);

    return result;
  }
}

function changeTimes(): string {
  const paths = ['/var/lib/dpkg/status', '/var/lib/apt/lists', '/run/reboot-required'];

  return paths.map((path) => attempt(() => statSync(path).mtimeMs)).join();
}

/** The checksums come only from nodejs.org, whose certificate vouches for them. */
async function latestNode(signal: AbortSignal): Promise<{ newerNode?: NodeArchive; problem?: string }> {
  if (!hasOwnNode || existsSync(mirrorMarkFile)) return {};

  const options = `--proto =https --proto-redir =https --max-filesize ${checksumsBytesMax}`;
  const fetched = await runScript(`${curlCommand} ${options} ${latestChecksumsUrl(nodeVersion)}`, signal);
  if (!fetched.ok) return { problem: `it cannot ask nodejs.org for the latest Node: ${fetched.error}` };

  const found = nodeArchive({ mirror: officialMirror, checksums: fetched.value }, machine());
  const isSameMajor = found.ok && Number.parseInt(found.value.version, 10) === Number.parseInt(nodeVersion, 10);
  return isSameMajor ? { newerNode: found.value } : { problem: 'nodejs.org names no release of its Node' };
}
