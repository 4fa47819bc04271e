import { type Command, InvalidArgumentError, Option } from 'commander';
import { ingressDefault } from './limits.ts';
import { wholeNumber } from './wholeNumber.ts';

/** An option that can also come from an environment variable. */
export function named(flags: string, description: string, variable: string): Option {
  return new Option(flags, description).env(variable);
}

/** Says which options were given, on the command line or in the environment. */
export function isGivenTo(command: Command): (name: string) => boolean {
  return (name) => ![undefined, 'default'].includes(command.getOptionValueSource(name));
}

/** An option of a peer. Its variable has its name: `--member-dead-ms` comes from SELFMAN_MEMBER_DEAD_MS. */
function option(flags: string, description: string): Option {
  return named(flags, description, `SELFMAN_${flags.split(' ')[0]!.slice(2).replaceAll('-', '_').toUpperCase()}`);
}

function count(flags: string, description: string): Option {
  return option(flags, description).argParser(wholeNumber);
}

/** The options of `start` and `join` that describe the peer. */
export function peerOptions(): readonly Option[] {
  return [
    count(
      '--seats <number>',
      'number of peers in this process, one thread each; the second one listens on ports 100 higher (default: 1)',
    ),
    option('--zone <name>', 'failure domain, such as a rack; members of a cell are placed in different zones'),
    option('--host <name>', 'name of the machine (default: its hostname)'),
    option('--listen <host:port>', 'address for other peers; with join at the address that reaches the system').default(
      '127.0.0.1:7401',
    ),
    option(
      '--advertise <host:port>',
      'address at which other peers reach this one, behind NAT or a mapped port (default: --listen)',
    ),
    option('--redis <host:port>', 'address for Redis clients; in a system with TLS at the host in --listen').default(
      '127.0.0.1:6401',
    ),
    option(
      '--http <host:port>',
      'address for its web page, status and metrics; in a system with TLS at the host in --listen',
    ).default('127.0.0.1:8401'),
    option('--ingress <host:port,...>', 'addresses at which this peer serves applications').default(ingressDefault),
    option(
      '--trusted-proxies <network,...>',
      'proxies in front of the ingress whose X-Forwarded headers are believed',
    ).argParser(entriesIn),
    option(
      '--public-address <addresses>',
      'IP addresses at which visitors reach this machine behind 1:1 NAT, separated by commas',
    ).argParser(entriesIn),
    option('--public-url <url>', 'URL at which viewers of video reach the ingress of this peer (default: --ingress)'),
    count('--video-mbps <number>', 'megabits per second that this peer may send to viewers of video (default: 500)'),
    option(
      '--without-data',
      'store no data and only send requests, for short-lived programs; the peer leaves the system when it stops',
    ),
    count('--member-dead-ms <ms>', 'replace a member of a cell after it has been dead for this time'),
    option(
      '--reads <way>',
      'how leaders confirm reads: lease is faster than the default quorum, and wrong if the machine is paused',
    ).choices(['lease', 'quorum']),
    count('--split-bytes <bytes>', 'split a cell with more bytes of keys and values'),
    count('--split-commands <number>', 'split a cell that gets more commands per second'),
    count('--merge-bytes <bytes>', 'merge two neighbouring cells that have fewer bytes together'),
    option('--scrub-hours <hours>', 'compare the rows of all members of a cell at this interval').argParser(someHours),
  ];
}

/** The options of `start` that say which system the peer joins or creates. For `join` the invitation says that. */
export function systemOptions(): readonly Option[] {
  return [
    option('--join <host:port,...>', 'addresses of one or more peers of the system to join'),
    count(
      '--begin-with <number>',
      'number of peers that create a system together if there is none; --join lists them all, this one included',
    ),
    new Option('--new', 'create a new system at once, without waiting 5 s for calls from peers of an existing one'),
    option('--insecure', 'accept connections from other machines, without TLS and passwords'),
    new Option('--ca <file>', 'the key of a system with TLS that this peer creates, from selfman ca --new'),
    new Option('--secure', 'create a system with TLS and passwords although other machines cannot reach this peer'),
  ];
}

function entriesIn(text: string): string[] {
  return text.split(/[\s,]+/).filter((one) => one !== '');
}

function someHours(text: string): number {
  if (!/^\d{1,6}(\.\d{1,6})?$/.test(text)) throw new InvalidArgumentError(`${text} is not a number of hours.`);
  return Number(text);
}
