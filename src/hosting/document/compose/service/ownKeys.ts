import { domainsMax, startMsMost } from '../../../index.ts';
import type { RateLimit } from '../../../service/index.ts';
import { domainPattern } from '../../appFile.ts';
import { parsePort, parsePublicPort, portAdvice } from '../../containers/tcpFields.ts';
import { pathLengthMax, ratesMax } from '../../limits.ts';
import { bodySizeAdvice, parseBodySize, parseRate, ratesAdvice } from '../../requestLimitFields.ts';
import { checkKeys } from '../model/keys.ts';
import { at, type Setting } from '../model/setting.ts';
import { invalid, itemsOf, millisecondsOf, textOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';
import { readKeys } from './resourceKeys.ts';

const readers: Readonly<Record<string, ReadKey>> = {
  port: (setting, { container }) => (container.port = parsePort(textOf(setting)) ?? invalid(setting, portAdvice)),
  domains: readDomains,
  path: (setting, { service }) => (service.path = pathOf(setting)),
  check: readCheck,
  rate_limits: readRates,
  max_body_size: readBodySize,
  tcp: readPublicPorts,
  start_timeout: (setting, { service }) => (service.startMs = millisecondsOf(setting, startMsMost)),
};

/** Reads `x-selfman`. */
export function readOwnKeys(group: Setting, draft: Draft): void {
  checkKeys(group, { honoured: `${Object.keys(readers).join(' ')} store` }, draft.findings);

  if (['port', 'domains', 'check'].some((key) => at(group, key))) draft.service.path = '/';
  readKeys(group, readers, draft);
}

function pathOf(setting: Setting): string {
  const path = textOf(setting);
  return /^\/\S*$/.test(path) && path.length <= pathLengthMax ? path : invalid(setting, 'Use a path such as /api.');
}

function readDomains(list: Setting, { service }: Draft): void {
  const domains = itemsOf(list).map((one) => textOf(one).toLowerCase());
  if (domains.length > domainsMax || domains.some((one) => one.length > pathLengthMax || !domainPattern.test(one)))
    invalid(list, `Use up to ${domainsMax} host names such as shop.example.org, without http:// and ports.`);

  service.domains = domains;
}

function readCheck(setting: Setting, { service }: Draft): void {
  service.check = pathOf(setting);
  service.isCheckExplicit = true;
}

function readPublicPorts(list: Setting, { service }: Draft): void {
  service.publicPorts = itemsOf(list).map(
    (one) => parsePublicPort(textOf(one)) ?? invalid(one, 'Write ports such as [1883] or ["2222:22"].'),
  );
}

function readRates(group: Setting, { service }: Draft): void {
  const entries = [...(group.entries ?? [])];
  if (entries.length === 0 || entries.length > ratesMax) invalid(group, ratesAdvice);

  const rates: RateLimit[] = [];
  for (const [subject, setting] of entries) {
    const rate = parseRate(subject, textOf(setting), rates);
    rates.push(rate.ok ? rate.value : invalid(setting, rate.error));
  }

  service.rates = rates;
}

function readBodySize(setting: Setting, { service }: Draft): void {
  service.bodyBytesMax = parseBodySize(textOf(setting)) ?? invalid(setting, bodySizeAdvice);
}
