/** The ports of peers that this machine reaches only through SSH. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { formatAddress, type HostAndPort, splitAddress } from '../../foundation/base/index.ts';
import { sshAliveSeconds, sshConnectSecondsMax, sshErrorLengthMax } from '../core/limits.ts';

/** The way in which `ssh` reaches a machine. */
export interface SshRoute {
  /** `[USER@]HOST`, or a name in the user's SSH settings. */
  readonly destination: string;
  readonly port?: number | undefined;
  /** The absolute path of a private key. */
  readonly identity?: string | undefined;
  /** The host at which the machine reaches its own peer, if NAT keeps it from the announced one. */
  readonly innerHost?: string | undefined;
}

/** `ssh` has ended before it forwarded the port. The message is a sentence. */
export class SshFailure extends Error {}

const loopback = '127.0.0.1';
/** It ends with its input, and so with this process. */
const waitingCommand = 'echo ready && exec cat > /dev/null';

let routes: Readonly<Record<string, SshRoute>> = {};
/** The local ends, by the addresses of peers. */
const forwards = new Map<string, Promise<HostAndPort>>();

/** Returns the arguments of `ssh` up to the remote command. Further options go before them. */
export function sshOptions({ destination, port, identity }: SshRoute): readonly string[] {
  return [
    ...['-o', `ConnectTimeout=${sshConnectSecondsMax}`, '-o', `ServerAliveInterval=${sshAliveSeconds}`],
    // A command in the user's settings would be in the way of ours.
    ...['-o', 'RemoteCommand=none'],
    ...(port === undefined ? [] : ['-p', String(port)]),
    ...(identity === undefined ? [] : ['-i', identity]),
    ...['--', destination],
  ];
}

export function useSshRoutes(byHost: typeof routes): void {
  routes = byHost;
}

export function isBehindSsh(host: string): boolean {
  return Object.hasOwn(routes, host);
}

/** Returns the address at which this machine reaches a port of a peer. Rejects with an `SshFailure`. */
export async function localAddressOf(address: HostAndPort): Promise<HostAndPort> {
  if (!isBehindSsh(address.host)) return address;

  const name = formatAddress(address);
  const forward = forwards.get(name) ?? openForward(routes[address.host]!, name);
  forwards.set(name, forward);
  return forward;
}

async function openForward(route: SshRoute, target: string): Promise<HostAndPort> {
  const local = { host: loopback, port: await freePort() };
  const inner =
    route.innerHost === undefined ? target : formatAddress({ ...splitAddress(target), host: route.innerHost });

  // A shared connection would keep the port open after this process.
  const options = ['-T', '-o', 'ControlPath=none', '-L', `${formatAddress(local)}:${inner}`];
  const ssh = spawn('ssh', [...options, ...sshOptions(route), waitingCommand]);

  let errors = '';
  ssh.stderr.on('data', (chunk: Buffer) => {
    errors = (errors + String(chunk)).slice(-sshErrorLengthMax);
  });

  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      forwards.delete(target);
      reject(new SshFailure(`ssh ${route.destination} failed: ${reason.replace(/\.$/, '')}.`));
    };

    ssh.once('error', ({ message }) => fail(message));
    ssh.once('close', (code) => fail(errors.trim().split(/\r?\n/).at(-1) || `exit code ${code}`));
    ssh.stdout.once('data', () => {
      for (const handle of [ssh, ssh.stdin, ssh.stdout, ssh.stderr]) (handle as Socket).unref();
      resolve(local);
    });
  });
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, loopback);
  await once(server, 'listening');

  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
