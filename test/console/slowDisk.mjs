// Loaded before a peer: delays each write of its journal while SLOW_DISK_FOLDER has a file named by its process id.
import fs from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

const flag = join(process.env.SLOW_DISK_FOLDER, String(process.pid));
const write = promisify(fs.write);
fs.write[promisify.custom] = async (...parameters) => {
  if (fs.existsSync(flag)) await pause(60);
  return write(...parameters);
};
