import { get } from 'node:http';
import { isIPv6 } from 'node:net';
import { releaseOf } from '../../../apps/hosting/index.ts';
import { isPublic } from '../../../apps/hosting/service/index.ts';
import { isWildcard, splitAddress } from '../../../foundation/base/index.ts';
import type { PeerProblem } from '../../maintenance/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import { probedServicesMax, responseMsMax } from './limits.ts';

/**
 * Sends the health checks of public services through the ingress of this peer, which may have no visitors just now. The
 * id of a problem has the status, so one that the old version also got is known.
 */
export async function probeIngress(hosted: HostedApps): Promise<readonly PeerProblem[]> {
  const running =
    (await hosted.placements())?.apps.filter(({ app }) => !app.isStopped && app.sleep === undefined) ?? [];
  const targets = running.flatMap(({ app }) =>
    (releaseOf(app, app.live)?.services ?? [])
      .filter(isPublic)
      .map(({ name, path, check }) => ({ app: app.name, name, path: check.startsWith(path) ? check : path })),
  );
  if (targets.length === 0) return [];

  const address = hosted.runner?.report.ingress;
  if (!address) return [{ id: 'probe', text: 'its ingress is not open' }];

  const problems = targets.slice(0, probedServicesMax).map(async ({ app, name, path }) => {
    const status = await statusAt(address, app, path);
    if (status !== undefined && (status < 400 || status === 429)) return [];

    const text = `a request for ${app}.${name} at its ingress gets ${status ?? 'no response'}`;
    return [{ id: `probe/${app}.${name}/${status}`, text }];
  });
  return (await Promise.all(problems)).flat();
}

function statusAt(address: string, app: string, path: string): Promise<number | undefined> {
  const { host, port } = splitAddress(address);
  const target = { host: isWildcard(host) ? '127.0.0.1' : host, port, path: path.replace(/[^!-~]+/g, encodeURI) };
  const headers = { host: `${app}.localhost`, 'user-agent': 'selfman-upgrade' };
  // The local name works only from loopback.
  const localAddress = isIPv6(target.host) ? '::1' : '127.0.0.1';

  return new Promise((resolve) => {
    const request = get({ ...target, localAddress, headers, agent: false, signal: AbortSignal.timeout(responseMsMax) });
    request.on('response', (response) => resolve(response.resume().statusCode));
    request.on('error', () => resolve(undefined));
  });
}
