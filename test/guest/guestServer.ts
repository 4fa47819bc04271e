import { join } from 'node:path';
import { shellWord } from '../../src/foundation/base/index.ts';
import { writeFiles } from '../containers/projects.ts';
import { run } from '../e2e/processes.ts';
import { root } from '../testBed/checkout.ts';
import { pack } from '../testBed/tarball.ts';
import { commandMsMax } from '../testBed/terminal.ts';
import { Guest, guestAddress, hostAddress, retried } from './guest.ts';

export const unit = 'selfman-a.service';

const registry = `${hostAddress}:5000`;
const requestSecondsMax = 20;

/** The guest with one peer, which runs as root under the unit of `selfman service`. */
export class GuestServer extends Guest {
  /** Boots, installs the packed build of a checkout, and follows the manual until the peer serves. */
  async install(checkout = root): Promise<void> {
    const words = ['install', '--global', '--prefer-offline', '--no-audit', '--prefix', join(this.shared, 'global')];
    await run('npm', [...words, await pack(checkout, this.folder)], commandMsMax);

    await this.start();
    await this.run(`
      ln -s /mnt/global/bin/selfman /usr/local/bin/
      selfman start --name a --listen ${guestAddress}:7401 --ingress 0.0.0.0:80,0.0.0.0:443 --new > peer.log 2>&1 &
      until grep -qs 'is ready' peer.log; do kill -0 $!; sleep 1; done
      kill $!; wait
      sync
      selfman service --install
      selfman status --wait`);
  }

  /** Starts Debian's registry beside the guest. There it stands for Docker Hub. */
  async startRegistry(): Promise<void> {
    const storage = { filesystem: { rootdirectory: join(this.host.home, 'registry') } };
    writeFiles(this.host.home, {
      'registry.yaml': JSON.stringify({ version: '0.1', storage, http: { addr: registry } }),
    });

    this.host.spawn('docker-registry serve registry.yaml > registry.log 2>&1');
    await retried(() => this.host.run(`curl --silent http://${registry}/v2/`));

    const settings = `[[registry]]\nprefix = "docker.io"\nlocation = "${registry}"\ninsecure = true\n`;
    await this.writeFiles('/etc/containers', { 'registries.conf': settings });
  }

  /** `source`: for `skopeo`. `name`: as in a Compose file. */
  async pushImage(source: string, name: string): Promise<void> {
    const path = name.includes('/') ? name : `library/${name}`;

    await this.host.run(`skopeo copy --dest-tls-verify=false ${source} docker://${registry}/${path}`);
  }

  /** Sends a request to an application, with a body as a POST. Throws unless it succeeds. */
  request(app: string, path = '/', body?: string): Promise<string> {
    const options = [
      ...['--silent', '--show-error', '--fail-with-body', '--max-time', String(requestSecondsMax)],
      ...['--header', `Host: ${app}.localhost`],
      ...(body === undefined ? [] : ['--data-raw', body]),
    ];

    return this.host.run(['curl', ...options, `http://${guestAddress}${path}`].map(shellWord).join(' '));
  }

  /** Returns what explains a failure: the end of the console, and if the guest answers, the peer's log and status. */
  async report(): Promise<string> {
    const { out, errors } = await this.outcomeOf(`journalctl -u ${unit} -n 100 -o cat; selfman status; selfman apps`);

    return [...this.console.split('\n').slice(-40), out, errors].join('\n');
  }
}
