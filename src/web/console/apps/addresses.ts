import { isLoopback, splitAddress, wildcardOf } from '../../../foundation/base/index.ts';
import type { AppReport, CertificateReport } from '../../../management/httpApi/index.ts';

const usualPorts = [80, 443];

/** A domain of a service, or a path on one. */
export interface Address {
  readonly service: string;
  readonly domain: string;
  readonly url: string;
  readonly certificate: CertificateReport | undefined;
  /** The application that gets its requests instead. */
  readonly otherOwner: string | undefined;
}

/** Returns the addresses with a domain, the shortest path first. */
export function addressesOf(app: AppReport, certificates: readonly CertificateReport[]): readonly Address[] {
  const { port } = ingressOf(app) ?? { port: 80 };
  const named = app.services.flatMap(({ name: service, domains, path, extraAddresses = [] }) =>
    [...domains.map((domain) => ({ domain, path })), ...extraAddresses].map((address) => ({ service, ...address })),
  );

  return named
    .sort((a, b) => a.path.length - b.path.length)
    .map(({ service, domain, path }) => {
      const own = certificates.filter((one) => [domain, wildcardOf(domain)].includes(one.domain));
      const issued = own.find(({ expiresMs }) => expiresMs > 0);
      const scheme = port === 443 || issued !== undefined ? 'https' : 'http';
      const rest = path.replace(/\/$/, '');

      return {
        service,
        domain,
        url: `${scheme}://${domain}${portText(port)}${rest}`,
        certificate: issued ?? own[0],
        otherOwner: app.conflicts?.find(({ address }) => address === domain + rest)?.owner,
      };
    });
}

/** Returns where a browser reaches an application. A name below `localhost` works only on the machine of a peer. */
export function urlsOf(app: AppReport, certificates: readonly CertificateReport[]): readonly string[] {
  const owned = addressesOf(app, certificates).filter(({ otherOwner }) => otherOwner === undefined);
  const urls = [...new Set(owned.map(({ url }) => url))];

  const ingress = ingressOf(app);
  const [path] = app.services.flatMap((service) => service.path || []).sort((a, b) => a.length - b.length);
  // A domain does not lead to an ingress on loopback.
  if (ingress === undefined || path === undefined || (urls.length > 0 && !isLoopback(ingress.host))) return urls;

  const local = `http://${app.name}.localhost${portText(ingress.port)}${path.replace(/\/$/, '')}`;
  return urls.includes(local) ? urls : [...urls, local];
}

function ingressOf({ ingresses }: AppReport): ReturnType<typeof splitAddress> | undefined {
  const open = ingresses.find(({ address }) => address !== '');

  return open && splitAddress(open.address);
}

function portText(port: number): string {
  return usualPorts.includes(port) ? '' : `:${port}`;
}
