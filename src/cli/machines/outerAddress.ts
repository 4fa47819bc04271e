import { execFile } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { promisify } from 'node:util';
import { publicAddressOf } from '../../foundation/base/index.ts';
import { valuesIn } from '../../peer/server/index.ts';
import { type SshRoute, sshOptions } from '../connection/sshForwarding.ts';
import type { Survey } from './survey.ts';

/**
 * Returns the public IPv4 address of a machine that has only a private one itself, as at AWS, GCP and Oracle. It is the
 * address that `ssh` dials. A jump host or another port may belong to a router that many machines share.
 */
export async function outerAddressOf(
  route: SshRoute,
  { addresses }: Pick<Survey, 'addresses'>,
): Promise<string | undefined> {
  if (addresses.some((one) => !one.includes(':') && publicAddressOf(one) !== undefined)) return undefined;

  const { stdout = '' } = await promisify(execFile)('ssh', ['-G', ...sshOptions(route)]).catch(() => ({ stdout: '' }));
  const setting = valuesIn(stdout);
  const isDirect = setting('port')[0] === '22' && [...setting('proxyjump'), ...setting('proxycommand')].length === 0;
  const [host] = setting('hostname');
  if (!isDirect || host === undefined) return undefined;

  const found = await lookup(host, { family: 4 }).catch(() => undefined);
  return found && !found.address.includes(':') ? publicAddressOf(found.address) : undefined;
}
