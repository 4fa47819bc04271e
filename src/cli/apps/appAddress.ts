import { mainUrlsOf } from '../../apps/hosting/index.ts';
import type { AppReport, CertificateReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags, presentPeers } from '../connection/httpClient.ts';

/** The reason why an application has no address. */
export const noIngressText = 'No peer has an open ingress. Check their logs and their option --ingress.';

/** Returns where a browser reaches an application; nothing without an open ingress. The last address works on this machine. */
export async function addressesOf(app: AppReport, flags: PeerFlags, localPath = '/'): Promise<readonly string[]> {
  const hasDomains = app.services.some(({ domains }) => domains.length > 0);
  // The address is still of use without its scheme being certain.
  const certificates = hasDomains
    ? await fetchJson<readonly CertificateReport[]>('/certificates', flags).catch(() => [])
    : [];
  return mainUrlsOf(app, certificates, flags.http === undefined && presentPeers(flags.data).length > 0, localPath);
}
