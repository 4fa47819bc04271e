import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const ports = { mail: 2525, webhook: 8025 } as const;

const program = `import { appendFileSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';

net.createServer((socket) => socket.once('data', (line) => (appendFileSync('mail', line), socket.end()))).listen(${ports.mail});
http.createServer(async (request, response) => {
  appendFileSync('webhook', (await text(request)) + '\\n');
  response.end();
}).listen(${ports.webhook});`;

/** Stands for the mail server and the chat of a team, beside the clients of a test bed. */
export class OutsideServer {
  readonly host: string;
  readonly mailPort = ports.mail;
  readonly webhook: string;
  readonly #home: string;

  private constructor({ clients, network }: TestBed) {
    this.host = network.hubAddress;
    this.webhook = `http://${this.host}:${ports.webhook}/`;
    this.#home = clients.home;
  }

  static async start(bed: TestBed): Promise<OutsideServer> {
    const server = new OutsideServer(bed);
    writeFiles(bed.clients.home, { 'outside.mjs': program });

    bed.clients.spawn(`${process.execPath} outside.mjs`);
    await eventually(() => bed.clients.run(`curl --silent --data '{"id":"probe"}' ${server.webhook}`));
    return server;
  }

  get mails(): readonly string[] {
    return this.#linesOf('mail');
  }

  /** The texts of the messages about the ends of updates. */
  get notices(): readonly string[] {
    const calls = this.#linesOf('webhook').map((line) => JSON.parse(line));

    return calls.filter(({ id }) => id.startsWith('update-result/')).map(({ text }) => text);
  }

  #linesOf(file: string): readonly string[] {
    const path = join(this.#home, file);

    return existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : [];
  }
}
