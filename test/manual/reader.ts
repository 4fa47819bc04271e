import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, vi } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';
import { program } from '../fixtures/peers/hostedApps.ts';
import { outcomeOf, type Processes } from '../fixtures/peers/processes.ts';
import { masked, withoutNoise } from './masks.ts';
import { readSamples, type Sample, writeSample } from './samples.ts';

const isUpdating = process.env['SELFMAN_UPDATE_SAMPLES'] === '1';
const patience = { timeout: hangMs, interval: 500 };

export const server = `require('node:http')
  .createServer((request, response) => response.end('Welcome'))
  .listen(process.env.PORT, () => console.log('The shop is open'));
`;

/** Types the commands of the manual into a shell, and compares their output with the pages. */
export class Reader {
  readonly folder = mkdtempSync(join(tmpdir(), 'selfman-manual-'));
  readonly unchecked = new Map(readSamples().map((sample) => [sample.name, sample]));
  /** The system that commands reach, through its first peer unless `data` names a folder. */
  system: Processes;
  data: string | undefined;

  constructor(system: Processes) {
    this.system = system;
  }

  removeFiles(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, path)), { recursive: true });
      writeFileSync(join(this.folder, path), text);
    }
  }

  /** Runs a line, checks its exit code, and returns both of its output streams. */
  async run(line: string, exitCode = 0): Promise<string> {
    const script = `exec 2>&1; selfman() { "$NODE" "$PROGRAM" "$@"; }; ${line}`;
    const data = this.data ?? this.system.peers[0]!.data;
    const env = { ...process.env, NODE: process.execPath, PROGRAM: program, SELFMAN_DATA: data };
    const { code, out } = await outcomeOf('sh', ['-c', script], { cwd: this.folder, env, timeout: hangMs });

    expect(code, `${line}\n${out}`).toBe(exitCode);
    return out;
  }

  async setPolicy(policy: object): Promise<void> {
    this.write({ 'current.yaml': JSON.stringify(policy) });
    await this.run('selfman policy set current.yaml');
  }

  /** Runs a sample once. */
  async check(name: string, exitCode = 0): Promise<void> {
    const sample = this.unchecked.get(name);
    if (sample === undefined) throw new Error(`The manual has no sample ${name}.`);

    const text = await this.#transcriptOf(sample, exitCode);
    if (isUpdating && masked(text) !== masked(sample.text)) writeSample({ ...sample, text });
    else expect(masked(text), `sample ${name} in ${sample.guide}`).toBe(masked(sample.text));

    this.unchecked.delete(name);
  }

  /** Repeats a sample until the system has reached the state that it shows. */
  checkEventually(name: string): Promise<void> {
    return vi.waitFor(() => this.check(name), patience);
  }

  async #transcriptOf({ text }: Sample, exitCode: number): Promise<string> {
    let transcript = '';
    for (const line of text.match(/(?<=^\$ ).*/gm) ?? []) transcript += `$ ${line}\n${await this.run(line, exitCode)}`;

    return this.#withDefaults(withoutNoise(transcript));
  }

  /** Replaces the free ports and temporary folders of the test by those that a reader would have. */
  #withDefaults(transcript: string): string {
    const ports = new Map<string, number>();
    for (const [i, { address, redis, http }] of this.system.peers.entries())
      ports
        .set(redis, 6401 + i)
        .set(address, 7401 + i)
        .set(http, 8401 + i);

    const shown = (address: string): string => (ports.has(address) ? `127.0.0.1:${ports.get(address)}` : address);

    // The padding keeps the columns of tables aligned.
    return transcript
      .replace(/(127\.0\.0\.1:\d+)( {2})?/g, (all, address, gap) => shown(address).padEnd(gap ? all.length : 0))
      .replace(/\.localhost:\d+/g, '.localhost:8080')
      .replace(/:\d+(?=\/\.tv\/)|(?<=example\.org):\d+/g, ':8080')
      .replace(/(?<=:\/\/\w+:)[^@\s]+(?=@)/g, 'PASSWORD')
      .replace(/sl1-\S+/g, 'sl1-...')
      .replaceAll(this.system.folder, '/srv')
      .replaceAll(this.folder, '/srv');
  }
}
