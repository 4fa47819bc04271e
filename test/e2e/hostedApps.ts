import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { AppReport } from '../../src/management/httpApi/index.ts';
import { Processes, run } from './processes.ts';

export const program = join(import.meta.dirname, '../../dist/cli/main.js');

/** Building a large application takes minutes. */
const commandMsMax = 400_000;

/** Three peers that run applications, with the commands and the clients of those. */
export class HostedApps {
  readonly processes: Processes;
  readonly #folder = mkdtempSync(join(tmpdir(), 'selfman-apps-'));

  private constructor(processes: Processes) {
    this.processes = processes;
  }

  static async start(environment: Readonly<Record<string, string>> = {}): Promise<HostedApps> {
    return new HostedApps(await Processes.start(3, ['--ingress', '127.0.0.1:0'], environment));
  }

  async stop(): Promise<void> {
    await this.processes.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  selfman(...words: string[]): Promise<string> {
    return run(process.execPath, this.#withFolder(words), commandMsMax);
  }

  #withFolder([command = '', ...words]: readonly string[]): string[] {
    return [program, command, '--data', this.processes.folder, ...words];
  }

  /** The same with something on its standard input. */
  async selfmanWith(input: string, ...words: string[]): Promise<string> {
    const running = promisify(execFile)(process.execPath, this.#withFolder(words));
    running.child.stdin?.end(input);
    return (await running).stdout;
  }

  /** Writes a folder with these files, and deploys it. */
  deploy(name: string, files: Readonly<Record<string, string>>): Promise<string> {
    const folder = join(this.#folder, name);
    rmSync(folder, { recursive: true, force: true });
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    return this.selfman('deploy', folder);
  }

  async app(name: string): Promise<AppReport | undefined> {
    for (const { http, isRunning } of this.processes.peers) {
      const response = isRunning ? await fetch(`http://${http}/apps`).catch(() => undefined) : undefined;
      if (response?.ok) return ((await response.json()) as AppReport[]).find((one) => one.name === name);
    }
    return undefined;
  }

  /** Where a running peer serves applications. `except`: another one than this. */
  async ingress(name: string, except = ''): Promise<string> {
    const running = new Set(this.processes.peers.filter((one) => one.isRunning).map((one) => one.name));
    const { ingresses } = (await this.app(name))!;
    return ingresses.find(({ peer }) => running.has(peer) && peer !== except)!.address;
  }
}

/** Returns an application's response through an ingress, or the reason why there is none. */
export function ask(ingress: string, app: string, path = '/', method = 'GET', body = 'body'): Promise<string> {
  const [host, port] = ingress.split(':');
  return new Promise((resolve) => {
    const sent = request({ host, port, method, path, headers: { host: `${app}.localhost` } }, (response) => {
      let text = '';
      response.on('data', (chunk) => (text += chunk));
      response.on('end', () => resolve(response.statusCode === 200 ? text : `status ${response.statusCode}`));
      response.on('error', (error) => resolve(error.message));
    });
    sent.on('error', (error) => resolve(error.message));
    sent.end(method === 'POST' ? body : undefined);
  });
}

/** Asks again and again, a quarter of the time with POST, until `act` is done. Returns how often each answer came. */
export async function duringRequests(
  ingress: string,
  app: string,
  act: () => Promise<unknown>,
): Promise<Readonly<Record<string, number>>> {
  const seen: Record<string, number> = {};
  let isOver = false;
  const client = async (method: string): Promise<void> => {
    while (!isOver) {
      const response = await ask(ingress, app, '/', method);
      seen[response] = (seen[response] ?? 0) + 1;
    }
  };
  const clients = ['GET', 'GET', 'GET', 'POST'].map(client);
  try {
    await act();
  } finally {
    isOver = true;
    await Promise.all(clients);
  }
  return seen;
}

/** The processes on this machine with these words in their command. */
export function processesWith(words: string): string[] {
  const all = execFileSync('ps', ['-eo', 'pid,args'], { encoding: 'utf8' }).split('\n');
  return all.filter((line) => line.includes(words) && !line.includes('bwrap'));
}
