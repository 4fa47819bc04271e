import { isLoopback, shellWord } from '../../foundation/base/index.ts';
import { keepTickShape } from '../../foundation/network/index.ts';
import { type RememberedOptions, readNote } from '../../peer/folder/index.ts';
import { Peer, type PeerOptions, StartError } from '../../peer/process/index.ts';
import { hostOf } from '../../redis/gateway/index.ts';
import { readAuthorityFile } from '../core/authorityFile.ts';
import { Exit, ignoreBrokenPipe, ignoreHangUps, interruptedCode } from '../core/exit.ts';
import {
  collectYoungAlone,
  compileAtFirstCall,
  growHeapUnderLoad,
  holdYoungHeap,
  releaseHeap,
} from '../core/nodeFlags.ts';
import type { Restart } from './launch.ts';
import { Launcher } from './launcher.ts';
import { becomeLeanLauncher } from './leanLauncher.ts';
import { ParentProcess } from './parentProcess.ts';

export interface StartFlags extends RememberedOptions {
  /** Missing if the peer in the folder is started again. */
  readonly name?: string;
  readonly data: string;
  readonly redis: string;
  readonly http: string;
  readonly ingress?: string;
  readonly trustedProxies?: string[];
  readonly publicAddress?: string[];
  readonly publicUrl?: string;
  readonly videoMbps?: number;
  readonly join?: string;
  readonly beginWith?: number;
  readonly new?: boolean;
  readonly withoutData?: boolean;
  readonly memberDeadMs?: number;
  readonly reads?: 'lease' | 'quorum';
  readonly splitBytes?: number;
  readonly splitCommands?: number;
  readonly mergeBytes?: number;
  readonly scrubHours?: number;
  readonly insecure?: boolean;
  readonly secure?: boolean;
  /** A file with the key of a system. */
  readonly ca?: string;
}

/** The options with what follows from others. Without a name the peer in the folder starts again as it was. */
export function completed(flags: StartFlags, isGiven: (name: string) => boolean): StartFlags {
  const result = flags.name === undefined ? remembered(flags, isGiven) : reachable(flags, isGiven);
  checkReachable(result);

  return result;
}

/** A member that announced a loopback address would seem ready, while the others count it as dead. */
function checkReachable({ data, listen, advertise }: StartFlags): void {
  const note = readNote(data);
  const isMember = note?.hasOtherPeers === true && !note.hasLeft;
  if (!isMember || advertise !== undefined || isLocal(hostOf(note.address)) || !isLocal(hostOf(listen))) return;

  throw new Exit(
    2,
    `The other peers know ${note.name} at ${note.address}, and cannot reach it at ${listen}. To start it as before: selfman start --data ${shellWord(data)}. If they all run on this machine now, add --advertise ${listen}.`,
  );
}

function remembered(flags: StartFlags, isGiven: (name: string) => boolean): StartFlags {
  const note = readNote(flags.data);
  if (note === undefined)
    throw new Exit(2, `There is no peer in ${flags.data} yet. Give the new one a name with --name.`);

  const { name, address, redis, http, ingress = '' } = note;
  const before = { ...(note.options ?? { listen: address, redis, http }), ingress };
  const oldHost = hostOf(before.listen);
  const newHost = hostOf(isGiven('listen') ? flags.listen : before.listen);

  // The machine has a new address: servers that listened at the old one move with it.
  const moved = (list: string): string =>
    list
      .split(',')
      .map((at) => (hostOf(at) === oldHost ? at.replace(oldHost, newHost) : at))
      .join(',');
  const mayMove = (option: string): boolean => ['redis', 'http', 'ingress'].includes(option) && !isLocal(oldHost);
  const known = Object.entries(before)
    .filter(([option, value]) => value !== '' && !isGiven(option))
    .map(([option, value]) => [option, mayMove(option) ? moved(String(value)) : value]);
  return { ...flags, ...Object.fromEntries(known), name };
}

/** A peer with TLS on a network address serves clients at the same host, unless `--redis` or `--http` say otherwise. */
function reachable(flags: StartFlags, isGiven: (name: string) => boolean): StartFlags {
  if (flags.insecure || isLocal(hostOf(flags.listen))) return flags;
  // A server that listens on every address is announced with the advertised host.
  const host = flags.advertise === undefined ? hostOf(flags.listen) : flags.listen.startsWith('[') ? '[::]' : '0.0.0.0';
  const there = (option: 'redis' | 'http'): string =>
    isGiven(option) ? flags[option] : flags[option].replace(/^.*:/, `${host}:`);
  return { ...flags, redis: there('redis'), http: there('http') };
}

function isLocal(host: string): boolean {
  return isLoopback(host.replaceAll(/[[\]]/g, ''));
}

/** Runs one peer until it gets a signal. */
export async function start(flags: StartFlags): Promise<void> {
  keepTickShape();
  ignoreBrokenPipe();
  ignoreHangUps((signal) => say(`Received ${signal}. The peer continues: SIGTERM stops it.`));

  const parent = new ParentProcess();
  try {
    const restart = await runPeer(flags, parent);
    if (restart !== undefined) process.exit(await continueWith(restart, flags, parent));
  } finally {
    parent.close();
  }
}

/** Resolves after the peer has stopped: with a request if an upgrade has stopped it. */
async function runPeer(flags: StartFlags, parent: ParentProcess): Promise<Restart | undefined> {
  holdYoungHeap();

  const peer = await Promise.race([startPeer(optionsFrom(flags), parent), parent.stopping]);
  // The peer is not a member yet and has nothing to hand over, so it exits at once.
  if (peer === 'signal') process.exit(interruptedCode);

  compileAtFirstCall();
  growHeapUnderLoad(() => peer.countCommands());
  collectYoungAlone();
  parent.startHeartbeats();

  const restarting = new Promise<Restart>((resolve) => {
    const restart = (hash?: string, failure?: string): void => resolve({ kind: 'restart', hash, failure });
    if (!flags.withoutData) peer.followUpgrades({ ...parent.launch, restart });
  });
  announce(peer, flags, parent);

  const reason = await Promise.race([parent.stopping, peer.ended, restarting]);
  if (reason === 'signal') {
    say(`Peer ${peer.name} stops${flags.withoutData ? ' and leaves the system' : `. Its data is in ${peer.data}`}.`);
    await peer.stop();
    return undefined;
  }

  if (reason.kind === 'failed') throw new Exit(1, reason.reason);
  if (reason.kind === 'left') {
    await parent.tellLauncher({ kind: 'stopping' });
    return undefined;
  }

  say(`Peer ${peer.name} restarts with another version.`);
  await parent.tellLauncher(reason);
  await peer.stop();
  return reason;
}

/** Becomes the launcher of the next version, unless the parent is one. Returns the exit code. */
async function continueWith(restart: Restart, flags: StartFlags, parent: ParentProcess): Promise<number> {
  const { launch, stopping } = parent;
  if (launch.hasLauncher) return 0;

  const { globalVersion } = launch;
  const settings = { data: flags.data, words: restartWords(flags), globalEntry: process.argv[1]!, globalVersion };
  if (!parent.isStopping) becomeLeanLauncher({ settings, restart });

  const launcher = new Launcher({ ...settings, stopping, onReport: (report) => parent.tell(report) });
  const code = launcher.run(restart);
  await releaseHeap();
  return code;
}

/** Returns the command line for the same peer at the same ports, without the options that create a system. */
function restartWords(flags: StartFlags): readonly string[] {
  const options = { ...flags, ...readNote(flags.data)?.options, ca: undefined, new: undefined };
  const given = Object.entries(options).filter(([, value]) => value !== undefined && value !== false);

  return [
    'start',
    ...given.flatMap(([name, value]) => (value === true ? flagOf(name) : [flagOf(name), String(value)])),
  ];
}

function announce(peer: Peer, { name, join }: StartFlags, parent: ParentProcess): void {
  parent.tell({ kind: 'ready', address: peer.address, redis: peer.redis, http: peer.http });

  const [redis, http] = peer.isSecured ? ['rediss://', 'https://'] : ['', 'http://'];
  say(`Peer ${peer.name} is ready: peers ${peer.address}, Redis ${redis}${peer.redis}, page ${http}${peer.http}/`);
  if (peer.isSecured && !join && !parent.launch.hasLauncher) {
    say(`To add a machine:  selfman invite --data ${peer.data}`);
    say(`To add a client:   selfman user add NAME --role write --data ${peer.data}`);
    say(`To start at boot:  selfman service --data ${peer.data} --install`);
  }

  if (name !== peer.name)
    say(`The peer keeps the name ${peer.name}, which its folder has. --name ${name} has no effect.`);
}

async function startPeer(options: PeerOptions, parent: ParentProcess): Promise<Peer> {
  try {
    return await Peer.start(options, (text) => {
      say(text);
      parent.tell({ kind: 'progress', text });
    });
  } catch (thrown) {
    if (thrown instanceof StartError) throw new Exit(thrown.isMisuse ? 2 : 1, withFlags(thrown.message));
    throw thrown;
  }
}

/** A message of `Peer.start` with the flags of this command instead of the names of options: `--begin-with`. */
function withFlags(message: string): string {
  return message.replace(/`([a-z]+)`/gi, (_, name: string) =>
    flagOf(name === 'publicAddresses' ? 'publicAddress' : name),
  );
}

function flagOf(option: string): string {
  return `--${option.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function optionsFrom(all: StartFlags): PeerOptions {
  const { name = '', join = '', withoutData = false, ca, ingress, publicAddress: publicAddresses, ...flags } = all;
  const contacts = join.split(',').map((text) => text.trim());
  // Without addresses the peer would create a system of its own.
  if (join !== '' && contacts.every((text) => text === ''))
    throw new Exit(2, `Invalid option --join: "${join}" has no address. Use the --listen addresses of other peers.`);

  // SELFMAN_HTTP may hold a URL, because other commands take one.
  const http = flags.http.replace(/^http:\/\/([^/]+)\/?$/, '$1');
  const authority = ca === undefined ? undefined : readAuthorityFile(ca, readNote(flags.data) !== undefined);
  const apps = ingress === undefined ? {} : { hosts: true, ingress: ingress.split(',').map((text) => text.trim()) };
  const others = contacts.filter((text) => text !== '');
  return { ...flags, ...apps, name, authority, http, publicAddresses, holds: !withoutData, join: others };
}

function say(text: string): void {
  console.log(text);
}
