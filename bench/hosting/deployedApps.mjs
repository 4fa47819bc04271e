import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { pause, RealSystem } from '../shared/realSystem.mjs';

export const program = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

/** A server that answers after a delay, and exits at once when told to. */
export const server = (handler, ms = 20) =>
  `require('http').createServer((request, response) => setTimeout(() => { ${handler} }, ${ms})).listen(process.env.PORT, process.env.HOST);`;

const twoInstances = 'services: { web: { command: node server.js, instances: 2 } }';

/** Three peers that run applications. */
export class DeployedApps {
  #folder = mkdtempSync(join(tmpdir(), 'selfman-bench-apps-'));
  system = new RealSystem(['--ingress', '127.0.0.1:0']);

  /** The command line of the version that the peers run. */
  get program() {
    const { checkout } = this.system;
    return checkout === undefined ? program : join(checkout, 'dist/cli/main.js');
  }

  async start(peers = 3) {
    for (let i = 0; i < peers; i++) await this.system.add();
    const isComplete = ({ members }) => members.length === Math.min(peers, 3);
    await this.system.untilCells('the cells have their members', isComplete, 60_000);
  }

  /** Deploys a server. Returns the seconds taken and the output. A failed deployment does not throw. `null`: no file. */
  async deploy(text, name = 'shop', appFile = twoInstances) {
    const folder = join(this.#folder, name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'server.js'), text);
    if (appFile !== null) writeFileSync(join(folder, 'selfman.yaml'), appFile);
    return this.deployFolder(folder);
  }

  async deployFolder(folder) {
    const beganMs = performance.now();
    const data = join(this.system.peers[0].data, '..');
    const said = await promisify(execFile)(process.execPath, [this.program, 'deploy', folder, '--data', data]).then(
      ({ stdout }) => stdout,
      ({ stderr }) => stderr,
    );
    return { seconds: (performance.now() - beganMs) / 1_000, said };
  }

  async app(name = 'shop') {
    return (await this.system.ask('/apps'))?.find((one) => one.name === name);
  }

  async ready(name) {
    return (await this.app(name))?.instances.filter(({ state }) => state === 'ready') ?? [];
  }

  /** Returns the address at which a peer serves applications. `except` names a peer to skip. */
  async ingress(except = '') {
    return (await this.app()).ingresses.find(({ peer }) => peer !== except).address;
  }

  async stop() {
    await this.system.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Sends requests at a steady rate regardless of their outcome, a quarter of them POST. */
export class Requests {
  responses = new Map();
  failures = [];
  #agent = new Agent({ keepAlive: true });
  #isOver = false;
  #open = 0;
  #done;

  constructor(ingress, perSecond = 200, app = 'shop') {
    this.#done = this.#run(ingress, perSecond, app);
  }

  async #run(ingress, perSecond, app) {
    const beganMs = performance.now();
    for (let sent = 0; !this.#isOver;) {
      const due = Math.floor(((performance.now() - beganMs) / 1_000) * perSecond);
      for (; sent < due; sent++) this.#send(ingress, app, sent % 4 === 0 ? 'POST' : 'GET');
      await pause(5);
    }
    while (this.#open > 0) await pause(10);
    this.#agent.destroy();
  }

  #send(ingress, app, method) {
    const at = ingress.lastIndexOf(':');
    const options = { host: ingress.slice(0, at), port: ingress.slice(at + 1), method, agent: this.#agent };
    this.#open++;
    let isTold = false;
    const end = (outcome, isFailure) => {
      if (isTold) return;
      isTold = true;
      this.#open--;
      this.responses.set(outcome, (this.responses.get(outcome) ?? 0) + 1);
      if (isFailure) this.failures.push({ method, outcome, atMs: performance.now() });
    };
    const outgoing = request({ ...options, headers: { host: `${app}.localhost` } }, (response) => {
      let text = '';
      response.on('data', (chunk) => (text += chunk));
      response.on('end', () =>
        end(response.statusCode < 400 ? text : `status ${response.statusCode}`, response.statusCode >= 500),
      );
      response.on('error', (error) => end(error.code, true));
    });
    outgoing.on('error', (error) => end(error.code, true));
    outgoing.end(method === 'POST' ? 'body' : undefined);
  }

  async end() {
    this.#isOver = true;
    await this.#done;
    return this;
  }
}

export const goal = (what, figure, least, isMet) => ({ what, figure, goal: least, isMet });
export { pause };
