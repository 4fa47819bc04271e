import { isLoopback, splitAddress, wildcardOf } from '../../../foundation/base/index.ts';
import type { AppReport, CertificateReport } from '../../../management/httpApi/index.ts';
import { textOfAddress } from './address.ts';

const usualPorts = [80, 443];

type Ingress = ReturnType<typeof splitAddress>;

/** A domain of a service, or a path on one. */
export interface DomainUrl {
  readonly service: string;
  readonly domain: string;
  readonly url: string;
  readonly certificate: CertificateReport | undefined;
  /** The application that gets its requests instead. */
  readonly otherOwner: string | undefined;
}

/** Returns the addresses with a domain, the shortest path first. */
export function domainUrlsOf(app: AppReport, certificates: readonly CertificateReport[]): readonly DomainUrl[] {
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

      return {
        service,
        domain,
        url: urlOf(scheme, domain, port, path),
        certificate: issued ?? own[0],
        otherOwner: app.conflicts?.find(({ address }) => address === textOfAddress({ domain, path }))?.owner,
      };
    });
}

/** Returns where a browser reaches an application. A name below `localhost` works only on the machine of a peer. */
export function urlsOf(app: AppReport, certificates: readonly CertificateReport[]): readonly string[] {
  const urls = ownUrlsOf(app, certificates);
  const ingress = ingressOf(app);
  const [path] = app.services.flatMap((service) => service.path || []).sort((a, b) => a.length - b.length);
  if (ingress === undefined || path === undefined || !needsLocalName(urls, ingress)) return urls;

  return [...new Set([...urls, urlOf('http', localNameOf(app), ingress.port, path)])];
}

/**
 * Returns the main address, for a message; nothing without an open ingress. `isLocal`: a peer runs on this machine, so
 * an address that works only here may follow. `localPath`: its path.
 */
export function mainUrlsOf(
  app: AppReport,
  certificates: readonly CertificateReport[],
  isLocal: boolean,
  localPath = '/',
): readonly string[] {
  const ingress = ingressOf(app);
  if (ingress === undefined) return [];

  const main = ownUrlsOf(app, certificates).slice(0, 1);
  // Released versions print the port here, even 80.
  const local = `http://${localNameOf(app)}:${ingress.port}${localPath.replace(/\/$/, '')}`;
  const showsLocal = isLocal ? needsLocalName(main, ingress) : main.length === 0;

  return showsLocal ? [...main, local] : main;
}

function ownUrlsOf(app: AppReport, certificates: readonly CertificateReport[]): readonly string[] {
  const owned = domainUrlsOf(app, certificates).filter(({ otherOwner }) => otherOwner === undefined);

  return [...new Set(owned.map(({ url }) => url))];
}

/** A domain does not lead to an ingress on loopback. */
function needsLocalName(urls: readonly string[], { host }: Ingress): boolean {
  return urls.length === 0 || isLoopback(host);
}

function localNameOf({ name }: AppReport): string {
  return `${name}.localhost`;
}

function ingressOf({ ingresses }: AppReport): Ingress | undefined {
  const open = ingresses.find(({ address }) => address !== '');

  return open && splitAddress(open.address);
}

function urlOf(scheme: string, host: string, port: number, path: string): string {
  return `${scheme}://${host}${usualPorts.includes(port) ? '' : `:${port}`}${path.replace(/\/$/, '')}`;
}
