import { textOfAddress } from '../../apps/hosting/index.ts';
import { isLoopback, splitAddress, wildcardOf } from '../../foundation/base/index.ts';
import type { AppReport, CertificateReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags, presentPeers } from '../connection/httpClient.ts';

const usualPorts = [80, 443];

/** The reason why an application has no address. */
export const noIngressText = 'No peer has an open ingress. Check their logs and their option --ingress.';

/** Returns where a browser reaches an application; nothing without an open ingress. The last address works on this machine. */
export async function addressesOf(app: AppReport, flags: PeerFlags, localPath = '/'): Promise<readonly string[]> {
  const hasDomains = app.services.some(({ domains }) => domains.length > 0);
  // The address is still of use without its scheme being certain.
  const certificates = hasDomains
    ? await fetchJson<readonly CertificateReport[]>('/certificates', flags).catch(() => [])
    : [];
  return addressesWith(app, certificates, flags.http === undefined && presentPeers(flags.data).length > 0, localPath);
}

/** `isLocal`: a peer runs on this machine. `localPath`: the path at `APP.localhost`. */
export function addressesWith(
  { name, services, ingresses, conflicts = [] }: AppReport,
  certificates: readonly Pick<CertificateReport, 'domain'>[],
  isLocal: boolean,
  localPath = '/',
): readonly string[] {
  const ingress = ingresses.find(({ address }) => address !== '')?.address;
  if (ingress === undefined) return [];

  const { host, port } = splitAddress(ingress);
  const local = `http://${name}.localhost:${port}${localPath.replace(/\/$/, '')}`;
  const named = services.flatMap(({ domains, path }) => domains.map((domain) => ({ domain, path })));
  const owned = named.filter((one) => conflicts.every(({ address }) => address !== textOfAddress(one)));
  const [first] = owned.sort((a, b) => a.path.length - b.path.length);
  if (first === undefined) return [local];

  const { domain, path } = first;
  const scheme =
    port === 443 || certificates.some((one) => [domain, wildcardOf(domain)].includes(one.domain)) ? 'https' : 'http';
  const own = `${scheme}://${domain}${usualPorts.includes(port) ? '' : `:${port}`}${path.replace(/\/$/, '')}`;
  // A domain does not lead to an ingress on loopback.
  return isLocal && isLoopback(host) ? [own, local] : [own];
}
