import { isInternetName, wildcardOf } from '../../../foundation/base/index.ts';
import { type AppReport, hasPublicIngress } from '../../../management/httpApi/index.ts';
import { minuteMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { listed } from '../words.ts';
import { running } from './apps.ts';

export const exposureRows: readonly Row[] = [
  row({
    id: 'plain-http/APP',
    severity: 'warning',
    alert: { name: 'DomainWithoutHttps', afterMs: 5 * minuteMs },
    when: 'a public ingress serves a public domain without a certificate, and the system orders none',
    nextStep: 'Run `selfman certificate request`. If a proxy of yours ends TLS, run `selfman certificate off`.',
    source: 'apps',
    *find(apps, { certificates, certificateOrders }) {
      if (certificates === undefined || certificateOrders !== 'unset') return;

      const hasCertificate = (name: string): boolean =>
        certificates.some(({ domain }) => domain === name || domain === wildcardOf(name));

      for (const app of running(apps).filter(hasPublicIngress)) {
        const plain = publicDomainsOf(app).filter((domain) => !hasCertificate(domain));
        if (plain.length > 0) yield { app: app.name, cause: `There is no HTTPS for ${listed(plain)}` };
      }
    },
  }),
  row({
    id: 'inherited-name/APP',
    severity: 'warning',
    alert: { name: 'InheritedName', afterMs: 5 * minuteMs },
    when: 'an application answers a name that [no file or option gives it](../operate/upgrade-notes.md#from-070). Its next deployment ends that',
    nextStep: 'Keep a name with `selfman domains add DOMAIN APP`, or drop it with `selfman domains remove DOMAIN APP`.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, inheritedNames: names = [] } of running(apps))
        if (names.length > 0)
          yield { app, cause: `Everyone reaches ${app} at ${listed(names)}, until its next deployment` };
    },
  }),
  row({
    id: 'plain-password/APP',
    severity: 'info',
    when: 'a service has `basic_auth` and `plain_http`, which the upgrade from 0.7.0 sets until the next deployment',
    nextStep: 'Give its domains certificates, and deploy APP without `plain_http`.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, services } of running(apps).filter(hasPublicIngress)) {
        const open = services.filter((one) => one.hasBasicAuth && one.allowsPlainHttp).map(({ name }) => name);
        if (open.length > 0) yield { app, cause: `${app} (${listed(open)}) takes passwords without HTTPS` };
      }
    },
  }),
  row({
    id: 'open-copy/APP',
    severity: 'info',
    when: 'a copy of the data of another application is public or online, by `copies` or by the upgrade from 0.7.0',
    nextStep: 'To close it, deploy APP without `copies`.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, dataFrom, isOffline, services } of running(apps)) {
        const isOpen = services.some(({ path, hasBasicAuth, isPrivate }) => path !== '' && !hasBasicAuth && !isPrivate);
        const traits = [...(isOpen ? ['has no password'] : []), ...(isOffline ? [] : ['reaches the outside'])];

        if (dataFrom !== undefined && traits.length > 0)
          yield { app, cause: `${app} has the data of ${dataFrom}, and ${traits.join(' and ')}` };
      }
    },
  }),
];

function publicDomainsOf({ services }: AppReport): readonly string[] {
  const served = services.filter(({ path, hasOwnTls }) => path !== '' && !hasOwnTls);
  const names = served.flatMap(({ domains, extraAddresses = [] }) => [
    ...domains,
    ...extraAddresses.map(({ domain }) => domain),
  ]);

  return [...new Set(names)].filter(isInternetName);
}
