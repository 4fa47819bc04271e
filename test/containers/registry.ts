import type { ChildProcess } from 'node:child_process';
import { until } from '../e2e/processes.ts';
import type { TestBed } from '../testBed/testBed.ts';
import { writeFiles } from './projects.ts';

const openPort = 5000;
const guardedPort = 5001;

/** Debian's registry beside the clients of a test bed. For the machines, the one without a password stands for Docker Hub. */
export class Registry {
  readonly address: string;
  readonly #bed: TestBed;
  readonly #login: string | undefined;
  #process: ChildProcess | undefined;

  /** `login`: `USER:PASSWORD`. */
  constructor(bed: TestBed, login?: string) {
    this.address = `${bed.network.hubAddress}:${login === undefined ? openPort : guardedPort}`;
    this.#bed = bed;
    this.#login = login;
  }

  async start(): Promise<this> {
    const { clients, machines, network } = this.#bed;
    const folder = `${clients.home}/registry-${this.address}`;
    const auth = this.#login && { htpasswd: { realm: 'test', path: `${folder}/passwords` } };
    const settings = {
      version: '0.1',
      storage: { filesystem: { rootdirectory: folder } },
      http: { addr: this.address },
      auth,
    };
    writeFiles(folder, { 'settings.yaml': JSON.stringify(settings) });
    if (this.#login) await clients.run(`htpasswd -Bbc ${folder}/passwords '${this.#login.replace(':', "' '")}'`);

    const known = (port: number) => `[[registry]]\nlocation = "${network.hubAddress}:${port}"\ninsecure = true\n`;
    const registries = `${known(guardedPort)}${known(openPort)}prefix = "docker.io"\n`;
    for (const { home } of machines) writeFiles(home, { '.config/containers/registries.conf': registries });

    this.#process = clients.spawn(`docker-registry serve ${folder}/settings.yaml > ${folder}/log 2>&1`);
    await until('the registry', () => clients.run(`curl --silent http://${this.address}/v2/`).catch(() => undefined));
    return this;
  }

  /** `source`: for `skopeo`. `name`: as in a Compose file. */
  async push(source: string, name: string): Promise<void> {
    const login = this.#login === undefined ? '' : `--dest-creds '${this.#login}'`;
    const path = name.includes('/') ? name : `library/${name}`;

    await this.#bed.clients.run(
      `skopeo copy --dest-tls-verify=false ${login} ${source} docker://${this.address}/${path}`,
    );
  }

  stop(): void {
    this.#process?.kill('SIGKILL');
  }
}
