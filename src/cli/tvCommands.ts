import { isIP } from 'node:net';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber } from './wholeNumber.ts';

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
    .option('--listen <host:port>', 'wait for an encoder that pushes RTMP to this loopback address of the peer')
    .option('--name <name>', 'name of the stream (default: that of the file, test or live)')
    .option(
      '--renditions <height,...>',
      'heights in pixels; none is higher than the source (default: 360,720)',
      heights,
    )
    .addOption(
      new Option('--share <scope>', 'viewers that exchange video: all, those behind one address, or none')
        .choices(['all', 'site', 'off'])
        .default('all'),
    )
    .action(async (source, options) => (await import('./tv/publish.ts')).publish(source, options));
  add(tv, 'list', 'show the streams and their viewers')
    .option('--json', 'print them as JSON')
    .action(async (options) => (await import('./tv/streams.ts')).listStreams(options));

  for (const [action, about] of [
    ['stop', 'stop serving a stream, and keep its files'],
    ['start', 'serve a stopped stream again'],
    ['remove', 'remove a stream and its files'],
  ] as const)
    add(tv, `${action} <name>`, about).action(async (name, options) =>
      (await import('./tv/streams.ts')).changeStream(action, name, options),
    );

  tv.command('relay')
    .description('watch a stream without a screen, and pass it on to other viewers')
    .argument('<url>', "the address of the stream's page")
    .option('--rendition <index>', 'the rendition, 0 for the lowest (default: the highest)', wholeNumber)
    .option('--bind <address>', 'local IP address for the connections to viewers (default: any)', ipAddress)
    .option('--json', 'print the traffic as JSON lines')
    .action(async (url, options) => (await import('./tv/relay.ts')).relay(url, options));
}

function ipAddress(text: string): string {
  if (isIP(text) === 0) throw new InvalidArgumentError(`${text} is not an IP address.`);
  return text;
}

function heights(text: string): number[] {
  if (!/^\d{1,5}p?(,\d{1,5}p?)*$/.test(text)) throw new InvalidArgumentError('Use heights in pixels, such as 360,720.');
  return text.split(',').map((height) => Number.parseInt(height, 10));
}
