import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultCapabilities } from '../../../src/apps/hosting/index.ts';
import { newContainerId, Runc } from '../../../src/apps/runner/drivers/container/runc.ts';
import { Namespace } from '../../../src/apps/runner/machine/index.ts';
import { shellWord } from '../../../src/foundation/base/index.ts';
import { testImage } from '../../../test/fixtures/containers/testImages.ts';
import { until } from '../../../test/fixtures/peers/processes.ts';
import { configure } from '../../../test/fixtures/testBed/namespaceShell.ts';
import { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { images, type Service, type Services, type Stack } from './stack.ts';

interface Container {
  readonly id: string;
  readonly address: string;
  readonly network: Namespace;
  readonly process: ChildProcess;
}

const prefix = '172.17.0';
const startMsMax = 180_000;

/** The baseline: `runc` on a bridge, with plain folders and Caddy in front. It has no firewall and no filter of system calls. */
export class PlainHost implements Stack {
  readonly #bed = new TestBed({ machines: 1 });
  readonly machines = this.#bed.machines;
  readonly #runc = new Runc(join(this.#bed.folder, 'runc'));
  /** By `APP.SERVICE`. */
  readonly #containers = new Map<string, Container>();
  readonly #sites: string[] = [];
  #caddy: ChildProcess | undefined;

  constructor() {
    const bridge = ['link add bridge0 type bridge', `address add ${prefix}.1/24 dev bridge0`, 'link set bridge0 up'];
    configure(
      this.#bed.first.namespace,
      bridge.map((words) => `ip ${words}`),
    );
  }

  async deploy(app: string, services: Services): Promise<void> {
    const hosts = ['127.0.0.1 localhost'];

    for (const [name, service] of Object.entries(services)) {
      const address = `${prefix}.${2 + this.#containers.size}`;
      hosts.push(`${address} ${name}`);

      const bundle = await this.#unpack(`${app}.${name}`, service);
      writeFileSync(join(bundle, 'rootfs/etc/hosts'), `${hosts.join('\n')}\n`);
      this.#containers.set(`${app}.${name}`, this.#start(bundle, address));

      if (service.entrypoint === undefined) await this.#untilListening(address, app, name);
      if (service.ports !== undefined) await this.#addSite(`http://${app}.localhost {\nreverse_proxy ${address}\n}`);
    }
  }

  exec(app: string, service: string, line: string): Promise<string> {
    const { id, process } = this.#containers.get(`${app}.${service}`)!;

    return this.#bed.first.run(
      this.#runc.wordsToExecute(id, process.pid!, ['sh', '-c', line]).map(shellWord).join(' '),
    );
  }

  async remove(): Promise<void> {
    for (const { id, network, process } of this.#containers.values()) {
      process.kill('SIGKILL');
      network.close();
      await this.#runc.remove(id);
    }

    await this.#bed.remove();
  }

  /** Returns the folder of a bundle. As under Docker, a volume begins with the files of the image. */
  async #unpack(name: string, { image, environment = {}, entrypoint, volumes = [] }: Service): Promise<string> {
    const { first } = this.#bed;
    const bundle = join(first.home, name);
    await first.run(`skopeo copy ${await testImage(images[image])} oci:layout:${name}`);
    await first.run(`umoci unpack --image layout:${name} ${bundle}`);

    const spec = JSON.parse(readFileSync(join(bundle, 'config.json'), 'utf8'));
    const capabilities = defaultCapabilities.map((one) => `CAP_${one}`);
    spec.process.terminal = false;
    spec.process.rlimits = [];
    spec.process.args = entrypoint ?? spec.process.args;
    spec.process.env.push(...Object.entries(environment).map((pair) => pair.join('=')));
    spec.process.capabilities = { bounding: capabilities, effective: capabilities, permitted: capabilities };
    spec.linux.namespaces = ['pid', 'ipc', 'uts', 'mount'].map((type) => ({ type }));
    spec.mounts = spec.mounts.filter(({ destination }: { destination: string }) => !volumes.includes(destination));

    for (const [i, destination] of volumes.entries()) {
      const source = join(bundle, `volume${i}`);
      const ofImage = join(bundle, 'rootfs', destination);
      if (existsSync(ofImage)) cpSync(ofImage, source, { recursive: true });
      else mkdirSync(source);

      spec.mounts.push({ destination, type: 'bind', source, options: ['bind'] });
    }

    writeFileSync(join(bundle, 'config.json'), JSON.stringify(spec));
    return bundle;
  }

  #start(bundle: string, address: string): Container {
    const id = newContainerId();
    const network = new Namespace('net');
    const link = `veth${this.#containers.size}`;
    const inside = ['link set lo up', `address add ${address}/24 dev eth0`, 'link set eth0 up'];

    configure(this.#bed.first.namespace, [
      `ip link add ${link} type veth peer name eth0 netns ${network.path}`,
      `ip link set ${link} master bridge0 up`,
      ...inside.map((words) => `nsenter --net=${network.path} ip ${words}`),
    ]);

    const [program, ...words] = this.#runc.wordsToRun(id, network.path, []);
    const process = spawn(program!, words, { cwd: bundle, env: this.#runc.environment, stdio: 'pipe' });
    process.stdout.resume();
    process.stderr.resume();

    return { id, address, network, process };
  }

  async #untilListening(address: string, app: string, service: string): Promise<void> {
    const { network } = this.#containers.get(`${app}.${service}`)!;
    const listeners = `nsenter --net=${network.path} ss --no-header --listening --tcp`;

    await until(`a port at ${address}`, async () => (await this.#bed.first.run(listeners)) || undefined, startMsMax);
  }

  async #addSite(site: string): Promise<void> {
    const { first } = this.#bed;
    this.#sites.push(site);
    writeFileSync(join(first.home, 'Caddyfile'), ['{\nadmin off\n}', ...this.#sites].join('\n'));

    const isListening = async (): Promise<boolean> => (await first.run('ss -Hltn sport = 80')) !== '';
    this.#caddy?.kill('SIGKILL');
    await until('the end of Caddy', async () => !(await isListening()) || undefined);

    this.#caddy = first.spawn('caddy run 2> /dev/null');
    await until('the start of Caddy', async () => (await isListening()) || undefined);
  }
}
