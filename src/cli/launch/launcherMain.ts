// A process that is only a launcher. Its argument is a `LauncherStart` in JSON.
import { ignoreBrokenPipe, ignoreHangUps } from '../core/exit.ts';
import { Launcher } from './launcher.ts';
import type { LauncherStart } from './leanLauncher.ts';
import { ParentProcess } from './parentProcess.ts';

const { settings, restart }: LauncherStart = JSON.parse(process.argv[2]!);
const { stopping } = new ParentProcess();

ignoreBrokenPipe();
ignoreHangUps((signal) => console.log(`Received ${signal}. The peer continues: SIGTERM stops it.`));
process.title = 'selfman start';

process.exit(await new Launcher({ ...settings, stopping, onReport: () => undefined }).run(restart));
