import { randomBytes } from 'node:crypto';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { writeFiles } from '../containers/projects.ts';
import { buildImage, testImage } from '../containers/testImages.ts';
import { pause } from '../e2e/processes.ts';
import { retried } from './guest.ts';
import type { GuestServer } from './guestServer.ts';

/** `notes`: a process with a kept folder, a database and keys. `pulled`: a container with a volume. `built`: a Dockerfile. */
export const appNames = ['notes', 'pulled', 'built'] as const;
export type AppName = (typeof appNames)[number];

const writePauseMs = 500;
const layerBytes = 8 * 1024 * 1024;

/** Three applications in the guest, each of which answers with its version, and the writes that they have confirmed. */
export class GuestApps {
  readonly #server: GuestServer;
  readonly #confirmed = { notes: [] as string[], pulled: [] as string[] };
  #noteCount = 0;
  #versionCount = 0;

  constructor(server: GuestServer) {
    this.#server = server;
  }

  get confirmedCount(): number {
    return this.#confirmed.notes.length + this.#confirmed.pulled.length;
  }

  async deployAll(): Promise<void> {
    await this.#server.startRegistry();
    await this.#server.pushImage(await testImage('busybox'), 'busybox');

    for (const app of appNames) {
      await this.prepare(app);
      await this.deploy(app);
    }

    await retried(() => this.write());
  }

  /** Writes the project of a new version, and returns that version. */
  async prepare(app: AppName): Promise<string> {
    const version = `version-${++this.#versionCount}`;
    await this.#server.writeFiles(app, await this.#filesOf(app, version));

    return version;
  }

  deploy(app: AppName): Promise<string> {
    return this.#server.run(`selfman deploy ./${app}`);
  }

  /** Runs a line in a container, and returns its output. */
  shell(app: string, line: string): Promise<string> {
    return this.#server.request(app, '/cgi-bin/sh', line);
  }

  /** Sends one synced write to each application with data. Throws if one is not confirmed. */
  async write(): Promise<void> {
    const note = `note-${++this.#noteCount}`;

    await this.#server.request('notes', '/notes', note);
    this.#confirmed.notes.push(note);

    const answer = await this.shell('pulled', `echo ${note} >> /data/notes && sync /data/notes /data && echo synced`);
    expect(answer).toBe('synced\n');
    this.#confirmed.pulled.push(note);
  }

  /** Writes until the signal. Failures are usual meanwhile, and only confirmed writes count. */
  async writeUntil(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) await Promise.allSettled([this.write(), pause(writePauseMs)]);
  }

  /** Waits until all applications serve and accept writes, and checks that they have all confirmed ones. */
  async expectAllServe(): Promise<void> {
    for (const app of appNames) await retried(() => this.expectVersion(app));
    await retried(() => this.write());

    const places: Record<string, string> = JSON.parse(await retried(() => this.#server.request('notes', '/notes')));
    for (const [place, text] of Object.entries(places)) expect(lostIn(text, this.#confirmed.notes), place).toEqual([]);

    const volume = await retried(() => this.shell('pulled', 'cat /data/notes'));
    expect(lostIn(volume, this.#confirmed.pulled), 'volume').toEqual([]);
  }

  async expectVersion(app: AppName, version = 'version-\\d+'): Promise<void> {
    expect(await this.#server.request(app)).toMatch(new RegExp(`^${version}$`));
  }

  async #filesOf(app: AppName, version: string): Promise<Record<string, string>> {
    switch (app) {
      case 'notes': {
        const folder = join(import.meta.dirname, 'notes');
        const files = readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]);
        return { ...Object.fromEntries(files), version };
      }
      case 'pulled':
        await this.#pushImage(version);
        return { 'compose.yaml': composeFileOf(`image: "pulled:${version}", volumes: ["data:/data"]`) };
      case 'built':
        return {
          'compose.yaml': composeFileOf('build: .'),
          Dockerfile: `FROM busybox\nRUN printf ${version} > /www/index.html\n`,
        };
    }
  }

  /** Each version has a layer of its own to download and unpack. */
  async #pushImage(version: string): Promise<void> {
    const context = join(this.#server.folder, version);
    cpSync(join(import.meta.dirname, '../containers/images/busybox'), context, { recursive: true });
    cpSync('/bin/busybox', join(context, 'busybox'));

    writeFiles(context, {
      Dockerfile: `${readFileSync(join(context, 'Dockerfile'), 'utf8')}COPY www /www\n`,
      'www/index.html': version,
      'www/ballast': randomBytes(layerBytes / 2).toString('hex'),
    });

    await buildImage(context, `${context}.image`);
    await this.#server.pushImage(`dir:${context}.image`, `pulled:${version}`);
  }
}

function composeFileOf(settings: string): string {
  return `services:\n  web: { ports: ["80"], ${settings} }\nvolumes: { data: {} }\n`;
}

function lostIn(text: string, confirmed: readonly string[]): readonly string[] {
  const found = new Set(text.match(/note-\d+/g));

  return confirmed.filter((note) => !found.has(note));
}
