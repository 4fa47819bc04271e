/** The program of a `FileProcess`. */

import { chainFiles } from './chainFiles.ts';
import type { FileCall, FileReply } from './fileProcess.ts';

process.on('message', async ({ id, name, parameters }: FileCall) => {
  const reply: FileReply = await Reflect.apply(chainFiles[name], undefined, parameters).then(
    (value: unknown) => ({ id, value }),
    ({ message }: Error) => ({ id, problem: message }),
  );
  process.send!(reply);
});

// A normal exit would wait for the threads that wait for the disk.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
