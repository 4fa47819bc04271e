import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import pg from 'pg';
import { withoutHealthyTime } from '../../../test/fixtures/quickDeployment.ts';
import { DeployedApps, pause, program, server } from '../deployedApps.mjs';

export const databaseApp = {
  'selfman.yaml':
    'services:\n  web: { command: node server.cjs, instances: 2, depends_on: [db] }\n  db: { store: postgres }\n',
  'server.cjs': server('response.end("ok")'),
};

/** Three peers with the application `shop`, which has a database or a kept folder. */
export class DataSystem extends DeployedApps {
  folder = mkdtempSync(join(tmpdir(), 'selfman-bench-data-'));

  /** Runs an experiment, and stops the peers whatever happens. */
  static async with(files, experiment) {
    const apps = new DataSystem();
    try {
      await apps.start();
      if (files !== undefined) await apps.deployFiles(files);
      return await experiment(apps);
    } finally {
      await apps.stop();
    }
  }

  /** Runs a command at a peer, and returns its output. Throws if it fails. */
  selfman(words, { at = this.running[0], input = '' } = {}) {
    const subcommands = ['apps', 'backups', 'policy'].includes(words[0]) ? words.length : 1;
    const all = [program, ...words.slice(0, subcommands), '--data', at.data, ...words.slice(subcommands)];
    return new Promise((resolve, reject) => {
      const child = execFile(process.execPath, all, (error, output, errors) =>
        error === null ? resolve(output) : reject(new Error(`selfman ${words.join(' ')}: ${output}${errors}`)),
      );
      child.stdin.on('error', () => undefined).end(input);
    });
  }

  get running() {
    return this.system.peers.filter(
      ({ process: { exitCode, signalCode }, paused }) => (exitCode ?? signalCode ?? paused) === undefined,
    );
  }

  peer(name) {
    return this.system.peers.find((peer) => peer.name === name);
  }

  deployFiles(files, name = 'shop') {
    for (const [path, text] of Object.entries(withoutHealthyTime(files))) {
      mkdirSync(dirname(join(this.folder, name, path)), { recursive: true });
      writeFileSync(join(this.folder, name, path), text);
    }
    return this.selfman(['deploy', join(this.folder, name)]);
  }

  /** Returns the report of the first database or folder of an application; undefined if there is none now. */
  async data(app = 'shop') {
    const signal = AbortSignal.timeout(5_000);
    const response = await fetch(`http://${this.running[0].http}/app-data`, { signal }).catch(() => undefined);
    return response?.ok ? (await response.json()).find((one) => one.app === app) : undefined;
  }

  /** Waits until the data has a primary and two copies that follow it, and returns its report. */
  async untilWhole(app = 'shop', limitMs = 120_000) {
    let report;
    const isWhole = async () => {
      report = await this.data(app);
      return report?.state === 'ok' && report.copies.filter(({ state }) => state === 'following').length >= 2;
    };
    await this.system.until('three copies', isWhole, limitMs).catch((error) => {
      throw new Error(`${error.message}: ${JSON.stringify(report)}`);
    });
    return report;
  }

  /** Gives up the last writes of a copied folder whose peer is gone, and goes on with its newest copy. */
  async giveUpHolder(app = 'shop') {
    let peer;
    const isAdvised = async () => {
      [, peer] = /The newest copy is on (\S+)/.exec((await this.data(app))?.problem) ?? [];
      return peer !== undefined;
    };

    await this.system.until('a folder that waits', isAdvised, 90_000);
    await this.selfman(['apps', 'promote', `${app}.web`, peer, '--lose-commits']);
  }

  /** The URL of the database at the gate of a peer. */
  async urlAt(peer, app = 'shop') {
    return (await this.selfman(['run', app, '--', 'printenv', 'DATABASE_URL'], { at: peer })).trim();
  }

  /** `kill -9` of a peer. `isWhole`: also of all processes that it has started, as in a crash of its machine. */
  async crash(peer, isWhole) {
    const others = isWhole ? processesOf(peer).slice(1) : [];
    signalAll(others, 'SIGSTOP');
    const ended = peer.kill();
    signalAll(others, 'SIGKILL');
    await ended;
  }

  /** SIGSTOP of a peer. `isWhole`: also of all processes that it has started. */
  pause(peer, isWhole) {
    peer.paused = isWhole ? processesOf(peer) : [peer.process.pid];
    signalAll(peer.paused, 'SIGSTOP');
  }

  resume(peer) {
    signalAll(peer.paused ?? [], 'SIGCONT');
    peer.paused = undefined;
  }

  async stop() {
    for (const peer of this.system.peers) this.resume(peer);
    await Promise.all(this.running.map((peer) => this.crash(peer, true)));
    this.system.peers = [];
    await super.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Returns the id of a peer's process, and those of its descendants. */
export function processesOf({ process: { pid } }) {
  const rows = execFileSync('ps', ['-eo', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n');
  const pairs = rows.map((row) => row.trim().split(/\s+/).map(Number));
  const found = [pid];
  for (const parent of found) found.push(...pairs.filter(([, ppid]) => ppid === parent).map(([child]) => child));
  return found;
}

function signalAll(pids, signal) {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended.
    }
  }
}

export async function connect(connectionString) {
  const client = new pg.Client({ connectionString });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** Runs statements in a session of their own, and returns the rows of the last one. */
export async function query(url, text) {
  const client = await connect(url);
  return [await client.query(text).finally(() => client.end())].flat().at(-1).rows;
}

let lastId = 0;

/** Four clients that insert rows, and note each commit that was acknowledged. */
export class Writers {
  /** The time of each acknowledgement, by the id of its row. */
  acknowledged = new Map();
  #isOver = false;
  #ended;

  static async start(url) {
    await query(url, 'create table if not exists commits (id bigint primary key)');
    const writers = new Writers();
    writers.#ended = Promise.all([0, 1, 2, 3].map(() => writers.#write(url)));
    await writers.untilCommits();
    return writers;
  }

  async #write(url) {
    let client;
    while (!this.#isOver) {
      const id = ++lastId;
      try {
        client ??= await connect(url);
        await client.query('insert into commits values ($1)', [id]);
        this.acknowledged.set(id, performance.now());
      } catch {
        client?.end();
        client = undefined;
      }
      await pause(5);
    }
    await client?.end();
  }

  /** Waits until rows that were begun from now on are acknowledged. */
  async untilCommits(limitMs = 60_000) {
    const [fromId, endMs] = [lastId, performance.now() + limitMs];
    while ([...this.acknowledged.keys()].filter((id) => id > fromId).length < 100) {
      if (performance.now() > endMs) throw new Error(`no commits within ${limitMs / 1_000} s`);
      await pause(100);
    }
  }

  /** Returns the number of commits, how many of them are missing at `url`, and the longest time without one. */
  async end(url) {
    this.#isOver = true;
    await this.#ended;
    const rows = new Set((await query(url, 'select id from commits')).map(({ id }) => Number(id)));
    const times = [...this.acknowledged.values()];
    return {
      commits: times.length,
      missing: [...this.acknowledged.keys()].filter((id) => !rows.has(id)).length,
      pauseSeconds: times.reduce((most, atMs, i) => Math.max(most, atMs - (times[i - 1] ?? atMs)), 0) / 1_000,
    };
  }
}

/** Repeats a round, and returns the results. */
export async function rounds(count, round) {
  const results = [];
  for (let i = 0; i < count; i++) results.push(await round(i));
  return results;
}

export const sumOf = (results, name) => results.reduce((sum, one) => sum + one[name], 0);
export const mostOf = (results, name) => Math.max(...results.map((one) => one[name]));
