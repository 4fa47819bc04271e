import { isIP } from 'node:net';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { SiteRange } from '../../apps/hosting/index.ts';
import { wholeNumber } from '../core/wholeNumber.ts';

const title = new Option('--title <text>', 'the heading of its page');
const captions = new Option(
  '--captions <[language=]file>',
  'a WebVTT file, such as en=talk.vtt or talk.en.vtt; repeat it for more languages',
).argParser(repeated);

/** Adds the commands for video. `ofPeers`: the options that select a peer. */
export function addTvCommands(program: Command, ofPeers: readonly Option[]): void {
  const add = (parent: Command, line: string, about: string): Command => {
    const command = parent.command(line).description(about);
    for (const option of ofPeers) command.addOption(option);
    return command;
  };

  const tv = add(program, 'tv', 'Publish video that viewers pass on to each other.');
  add(tv, 'publish', 'publish a file or a live source, and print the address to watch it')
    .argument('[source]', 'a video file, or the URL of an HLS or RTMP source')
    .option('--test', 'publish a live test picture')
    .option('--listen <address>', 'wait for an encoder: SRT at srt://0.0.0.0:9000, or RTMP at a loopback host:port')
    .option('--record', 'record a live stream; after tv end its link plays the recording')
    .option('--name <name>', 'name of the stream (default: that of the file, test or live)')
    .option(
      '--renditions <height,...>',
      'heights in pixels; none is higher than the source (default: 360,720)',
      heights,
    )
    .addOption(
      new Option('--share <scope>', 'viewers that exchange video: all, those of one site, or none')
        .choices(['all', 'site', 'off'])
        .default('all'),
    )
    .option('--private', 'only viewers with a link from tv link can watch')
    .option(
      '--sites <range=name,...>',
      'address ranges that form a site; viewers in a range named off do not share',
      siteRanges,
    )
    .addOption(title)
    .addOption(captions)
    .action(async (source, options) => (await import('./publish.ts')).publish(source, options));
  add(tv, 'list', 'show the streams and their viewers')
    .option('--sites', 'also show the sites of streams that name none')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./streams.ts')).listStreams(options));

  addStreamCommands((line, about) => add(tv, line, about));
  addRelay(tv);
}

/** Adds the commands for a published stream. */
function addStreamCommands(add: (line: string, about: string) => Command): void {
  add('encoder <name>', 'print the SRT address for OBS again, with its passphrase').action(async (name, options) =>
    (await import('./encoder.ts')).printEncoderLines(name, options),
  );
  add('end <name>', 'end a live stream, and complete its recording').action(async (name, options) =>
    (await import('./end.ts')).endStream(name, options),
  );
  add('export <name> <file>', 'save a recording or a published file as one MP4').action(async (name, file, options) =>
    (await import('./export.ts')).exportVideo(name, file, options),
  );

  add('set <name>', 'change the title or the captions of a stream')
    .addOption(title)
    .addOption(captions)
    .option('--remove-captions <language>', 'remove the captions in this language', repeated)
    .action(async (name, options) => (await import('./details.ts')).setDetails(name, options));
  add('link <name>', 'print a new link to a private stream')
    .option('--expires <time>', 'how long it works, such as 30m or 7d (default: 4h)')
    .option('--json', 'print it as JSON')
    .action(async (name, options) => (await import('./links.ts')).printLink(name, options));
  add('revoke <name>', 'end all links to a private stream').action(async (name, options) =>
    (await import('./links.ts')).revokeLinks(name, options),
  );

  for (const [action, about] of [
    ['stop', 'stop serving a stream, and keep its files'],
    ['start', 'serve a stopped stream again'],
    ['remove', 'remove a stream and its files'],
  ] as const)
    add(`${action} <name>`, about).action(async (name, options) =>
      (await import('./streams.ts')).changeStream(action, name, options),
    );
}

function addRelay(tv: Command): void {
  tv.command('relay')
    .description('watch a stream without a screen, and pass it on to other viewers')
    .argument('<url>', "the address of the stream's page")
    .option('--rendition <index>', 'the rendition, 0 for the lowest (default: the highest)', wholeNumber)
    .option('--bind <address>', 'local IP address for the connections to viewers (default: any)', ipAddress)
    .option('--json', 'print the traffic as JSON lines')
    .action(async (url, options) => (await import('./relay.ts')).relay(url, options));
}

function ipAddress(text: string): string {
  if (isIP(text) === 0) throw new InvalidArgumentError(`${text} is not an IP address.`);
  return text;
}

function heights(text: string): number[] {
  if (!/^\d{1,5}p?(,\d{1,5}p?)*$/.test(text)) throw new InvalidArgumentError('Use heights in pixels, such as 360,720.');
  return text.split(',').map((height) => Number.parseInt(height, 10));
}

function repeated(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, text];
}

function siteRanges(text: string, earlier: readonly SiteRange[] = []): readonly SiteRange[] {
  const ranges = text.split(',').map((pair) => {
    const [, range, name] = /^([^=]+)=([^=]+)$/.exec(pair.trim()) ?? [];
    if (range === undefined || name === undefined)
      throw new InvalidArgumentError('Use RANGE=NAME, such as 203.0.113.0/25=north,203.0.113.128/25=off.');
    return { range, name };
  });
  return [...earlier, ...ranges];
}
