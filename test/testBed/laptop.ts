import { appendFileSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../src/foundation/base/index.ts';
import { writeFiles } from '../containers/projects.ts';
import { eventually } from './dataChecks.ts';
import { configure } from './namespaceShell.ts';
import { commandMsMax, Terminal } from './terminal.ts';
import type { TestBed } from './testBed.ts';

/** A terminal beside the clients with Selfman and an SSH key. From then on the clients reach only ports 22, 80 and 443. */
export class Laptop extends Terminal {
  constructor({ network, folder }: TestBed) {
    super(network.hub, join(folder, 'laptop'));
  }

  get publicKey(): string {
    return readFileSync(join(this.home, 'key.pub'), 'utf8');
  }

  /** `program`: the command `selfman`. */
  async start(program: string): Promise<void> {
    const settings = {
      IdentityFile: join(this.home, 'key'),
      UserKnownHostsFile: join(this.home, 'known_hosts'),
      BatchMode: 'yes',
      KexAlgorithms: 'curve25519-sha256',
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} ${value}\n`);

    // ssh takes the home folder from /etc/passwd.
    writeFiles(this.home, {
      ssh_config: lines.join(''),
      'bin/ssh': `#!/bin/sh\nexec /usr/bin/ssh -F ${this.home}/ssh_config "$@"\n`,
    });
    symlinkSync(program, join(this.home, 'bin/selfman'));
    await this.run("ssh-keygen -q -t ed25519 -N '' -f key");

    const rule = 'oifname != lo ct state new tcp dport != { 22, 80, 443 } drop';
    configure(this.namespace, [
      `nft 'table inet laptop { chain output { type filter hook output priority 0; ${rule}; }; }'`,
    ]);
  }

  /** Gives a server the SSH name `NAME.example.org`, waits for its sshd, and accepts its host key. */
  async meet(name: string, address: string): Promise<void> {
    appendFileSync(join(this.home, 'ssh_config'), `Host ${name}.example.org\nHostName ${address}\n`);

    const line = `ssh -o StrictHostKeyChecking=accept-new -o ConnectTimeout=10 root@${name}.example.org true`;
    await eventually(() => this.run(line), commandMsMax);
  }

  /** Runs lines of shell as root on a server, and returns their output. */
  on(name: string, lines: string): Promise<string> {
    return this.run(`ssh root@${name}.example.org ${shellWord(`set -e\n${lines}`)}`);
  }
}
