/** The thread that compares passwords with hashes. It answers each message with a boolean, in order. */
import { timingSafeEqual } from 'node:crypto';
import { createRequire } from 'node:module';
import { parentPort } from 'node:worker_threads';
import { compareSync } from 'bcryptjs';
import type { HashCheck } from './hashThread.ts';

/** The package declares no types. It reads each character as one byte. */
const apr1 = createRequire(import.meta.url)('apache-md5') as (password: string, salt: string) => string;

function isMatch({ form, hash, password }: HashCheck): boolean {
  if (form === 'bcrypt') return compareSync(password, hash);

  const computed = apr1(Buffer.from(password).toString('latin1'), hash);
  return timingSafeEqual(Buffer.from(computed), Buffer.from(hash));
}

parentPort!.on('message', (check: HashCheck) => parentPort!.postMessage(isMatch(check)));
