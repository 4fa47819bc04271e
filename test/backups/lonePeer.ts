import { createHash } from 'node:crypto';
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { program } from '../fixtures/peers/hostedApps.ts';
import { type Outcome, outcomeOf, Processes } from '../fixtures/peers/processes.ts';

/** A system of one peer, with the commands of its operator. */
export class LonePeer {
  readonly processes: Processes;

  private constructor(processes: Processes) {
    this.processes = processes;
    chmodSync(processes.folder, 0o755);
  }

  static async start(environment: Readonly<Record<string, string>> = {}): Promise<LonePeer> {
    return new LonePeer(await Processes.start(1, ['--ingress', '127.0.0.1:0'], environment));
  }

  get environment(): NodeJS.ProcessEnv {
    return { ...process.env, SELFMAN_DATA: this.processes.folder };
  }

  outcome(words: readonly string[]): Promise<Outcome> {
    return outcomeOf(process.execPath, [program, ...words], {
      env: this.environment,
      timeout: 600_000,
    });
  }

  /** Returns the output of a command that must succeed. */
  async selfman(...words: string[]): Promise<string> {
    const { code, out, errors } = await this.outcome(words);
    if (code !== 0) throw new Error(`selfman ${words.join(' ')} ended with ${code}: ${out}${errors}`);
    return out;
  }

  async json(path: string) {
    return (await fetch(`http://${this.processes.peers[0]!.http}${path}`)).json();
  }

  async setPolicy(policy: object): Promise<void> {
    const path = join(this.processes.folder, 'policy.yaml');
    writeFileSync(path, JSON.stringify(policy));
    await this.selfman('policy', 'set', path);
  }

  async exported(): Promise<string[]> {
    return (await this.selfman('export', '-')).split('\n').filter(Boolean).sort();
  }
}

/** Returns the hash of each file below a folder, by its path. */
export function hashesIn(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));

  return Object.fromEntries(paths.map((path) => [path, createHash('sha256').update(readFileSync(path)).digest('hex')]));
}
