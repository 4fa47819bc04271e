import { chmodSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { DataSystem, processesOf } from '../../../bench/hosting/data/dataSystem.mjs';
import { attempt } from '../../../src/foundation/base/index.ts';

export const patience = { timeout: 120_000, interval: 300 };

/** Runs the body of each POST in a shell, so that a test can act as the application. */
const server = `require('http').createServer(async (request, response) => {
  if (request.method === 'GET') return response.end();
  require('child_process').exec((await request.toArray()).join(''), { maxBuffer: 1e8 }, (error, output, errors) =>
    response.writeHead(error ? 409 : 200).end(output + errors));
}).listen(process.env.PORT, '127.0.0.1');`;

export const shellApp = {
  'selfman.yaml': 'services:\n  web: { command: node server.cjs, keep: data, memory: 2 GB }\n',
  'server.cjs': server,
};

/** Peers for the application `shop`, which end with the test. */
export class FolderSystem extends DataSystem {
  static async of(
    peers: number,
    isolation: 'jail' | 'user' = 'jail',
    storage: 'copier' | 'volume' = 'copier',
  ): Promise<FolderSystem> {
    const apps = new FolderSystem();
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') await apps.printState();
      await apps.stop().finally(() => vi.unstubAllEnvs());
    });

    if (storage === 'copier') vi.stubEnv('SELFMAN_VOLUMES', 'off');

    if (isolation === 'user') {
      writeFileSync(join(apps.folder, 'bwrap'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
      vi.stubEnv('PATH', `${apps.folder}:${process.env.PATH}`);
    }

    await apps.start(peers);
    chmodSync(dirname(apps.running[0].data), 0o711);
    return apps;
  }

  /** Runs a command in the instance, and returns its output. Throws if it fails. */
  async inside(command: string, app = 'shop'): Promise<string> {
    const { http, name } = this.running[0];
    const [{ ingresses }] = await (await fetch(`http://${http}/apps`)).json();
    const [host, port] = ingresses.find(({ peer }) => peer === name).address.split(':');

    return new Promise((resolve, reject) => {
      const sent = request({ host, port, method: 'POST', headers: { host: `${app}.localhost` } }, async (response) => {
        const text = (await response.toArray()).join('').trim();
        if (response.statusCode === 200) resolve(text);
        else reject(new Error(`${response.statusCode} ${text}`));
      });
      sent.on('error', reject).end(command);
    });
  }

  async printState(): Promise<void> {
    for (const words of [
      ['apps', 'shop'],
      ['why', 'shop'],
      ['logs', 'shop'],
    ])
      console.error(await this.selfman(words).catch(String));
  }

  async untilServing(): Promise<void> {
    await expect.poll(() => this.inside('echo up').catch(String), patience).toBe('up');
  }

  async holder() {
    return this.peer((await this.untilWhole()).primary);
  }

  /** Stops the holder in good order, and starts it again when another peer serves. */
  async move(): Promise<void> {
    const holder = await this.holder();
    await holder.stop();
    await this.untilServing();

    await this.system.start(holder);
    await this.untilServing();
  }
}

export function filesOn({ data }): string {
  const stores = join(data, 'stores');
  return join(
    stores,
    readdirSync(stores).find((name) => name.startsWith('shop.web.')),
    'own/files',
  );
}

/** Returns the folders with replaced files on a peer, the oldest first. */
export function replacedOn({ data }): string[] {
  const replaced = join(data, 'stores/replaced');
  return existsSync(replaced)
    ? readdirSync(replaced)
        .filter((name) => !name.startsWith('.'))
        .map((name) => join(replaced, name, 'files'))
    : [];
}

export const commandOf = (pid) => attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8')) ?? '';

/** Returns the ID of the process of a peer that runs `runner` or `blocks`. */
export const childOf = (peer, program) =>
  processesOf(peer).find((pid) => commandOf(pid).includes(`${program}/main.js`));
