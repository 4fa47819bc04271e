import { execFileSync } from 'node:child_process';
import { type IncomingHttpHeaders, request } from 'node:http';
import { join } from 'node:path';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';

export const wikiFolder = join(import.meta.dirname, '../../examples/wiki');

export interface WikiResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** examples/wiki on three peers, and requests to it. */
export class DeployedWiki {
  readonly apps: HostedApps;
  #port = '';

  private constructor(apps: HostedApps) {
    this.apps = apps;
  }

  static async start(): Promise<DeployedWiki> {
    return new DeployedWiki(await HostedApps.start());
  }

  async deploy(): Promise<void> {
    await this.apps.selfman('deploy', wikiFolder);
    await this.avoid(await this.apps.processes.leader());
  }

  /** Sends later requests to the ingress of another peer than this one. */
  async avoid(peer: PeerProcess): Promise<void> {
    const address = await this.apps.ingress('wiki', peer.name);
    this.#port = address.split(':')[1]!;
  }

  url(path: string): string {
    return `http://wiki.localhost:${this.#port}${path}`;
  }

  /** Sends SIGKILL to the Node.js processes that the peers have started with this script. Returns their number. */
  killAll(script: string): number {
    const lines = execFileSync('ps', ['-eo', 'pid=,ppid=,args='], { encoding: 'utf8' }).trim().split('\n');
    const all = lines.map((line) => /(\d+) +(\d+) (.*)/.exec(line)!);
    const parents = new Map(all.map(([, pid, parent]) => [Number(pid), Number(parent)]));
    const isOurs = (pid = 0): boolean => pid === process.pid || (pid > 1 && isOurs(parents.get(pid)));
    const found = all.filter(([, pid, , command]) => command === `node ${script}` && isOurs(Number(pid)));
    for (const [, pid] of found) process.kill(Number(pid), 'SIGKILL');
    return found.length;
  }

  /** GET, or POST if there is a form. */
  request(path: string, form?: Record<string, string>, headers: Record<string, string> = {}): Promise<WikiResponse> {
    const method = form === undefined ? 'GET' : 'POST';
    const options = { host: '127.0.0.1', port: this.#port, method, path };
    return new Promise((resolve, reject) => {
      const sent = request({ ...options, headers: { host: 'wiki.localhost', ...headers } }, (response) => {
        const { statusCode: status = 0, headers } = response;
        const onChunks = (chunks: Buffer[]) => resolve({ status, headers, body: Buffer.concat(chunks).toString() });
        response.toArray().then(onChunks, reject);
      });
      sent.on('error', reject).end(form && String(new URLSearchParams(form)));
    });
  }

  save(title: string, base: number, text: string, format = 'markdown'): Promise<WikiResponse> {
    return this.request(`/edit/${encodeURIComponent(title)}`, { base: String(base), text, format });
  }

  /** Returns the number and text of the latest revision, or of the given one. */
  async source(title: string, number?: number): Promise<[number, string]> {
    const { headers, body } = await this.request(
      `/source/${encodeURIComponent(title)}${number ? `?revision=${number}` : ''}`,
    );
    return [Number(headers['wiki-revision']), body];
  }

  /** Returns the titles in a list, as HTML. */
  async titles(path: string): Promise<string[]> {
    const { body } = await this.request(path);
    return [...body.matchAll(/<li>.*?<bdi>(.*?)<\/bdi>/g)].map(([, title]) => title!);
  }
}

/** Returns a MediaWiki export with these texts, by title and in order. They must need no escaping. */
export function dumpOf(pages: Readonly<Record<string, readonly string[]>>): string {
  let id = 0;
  const revision = (text: string): string =>
    `<revision><id>${++id}</id><timestamp>${new Date(id * 1_000).toISOString()}</timestamp>` +
    `<contributor><ip>203.0.113.7</ip></contributor><text>${text}</text></revision>\n`;
  const page = ([title, texts]: [string, readonly string[]]): string =>
    `<page><title>${title}</title>${texts.map(revision).join('')}</page>`;
  return `<mediawiki version="0.10">${Object.entries(pages).map(page).join('')}</mediawiki>`;
}
