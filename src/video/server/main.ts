import { closeInheritedFiles } from '../../apps/runner/index.ts';
import { reportMs } from './limits.ts';
import type { VideoCommand, VideoMessage, VideoSettings } from './messages.ts';
import { VideoServer } from './videoServer.ts';

closeInheritedFiles();
const server = new VideoServer(JSON.parse(process.argv[2]!) as VideoSettings, process.env['SELFMAN_VIDEO_TOKEN']!);

/** A write fails if the peer has just died, and `disconnect` follows. */
function send(message: VideoMessage): void {
  if (process.connected) process.send?.(message, () => undefined);
}

function report(id = ''): void {
  send({ kind: 'report', id, report: server.report });
}

function onCommand(command: VideoCommand): void {
  if (command.kind === 'order') server.follow(command);
  else if (command.kind === 'measure') report(command.id);
  else if (command.kind === 'cancel') server.cancel(command.id);
  else void server.convert(command).then((result) => send({ kind: 'converted', id: command.id, result }));
}

process.on('message', (command) => onCommand(command as VideoCommand));
// The guard ends ffmpeg, as it does after a crash.
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();
// Signals for the process group are meant for the peer, which then disconnects.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const)
  process.on(signal, () => undefined);
await server.listen();
report();
setInterval(report, reportMs);
