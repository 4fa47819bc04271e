// Loaded before a peer: makes each write to a file take 60 ms longer while SLOW_DISK_FOLDER has a file named by its process id.
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

const flag = join(process.env.SLOW_DISK_FOLDER, String(process.pid));
const handle = await open(process.execPath);
const prototype = Object.getPrototypeOf(handle);
await handle.close();
const { write } = prototype;
prototype.write = async function (...parameters) {
  if (existsSync(flag)) await pause(60);
  return write.apply(this, parameters);
};
