import { isLoopback, splitAddress, wildcardOf } from '../../../foundation/base/index.ts';
import type { AppReport, CertificateReport } from '../../../management/httpApi/index.ts';
import { textOfAddress } from './address.ts';

const usualPorts = [80, 443];

/** Returns where a browser reaches an application. `isLocal`: a peer runs on this machine. `localPath`: the path at `APP.localhost`. */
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
