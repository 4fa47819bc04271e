import { z } from 'zod';
import { domainPattern } from '../../../../management/autopilot/document/index.ts';
import { domainsMax } from '../../index.ts';
import { isWorker, type StoredService } from '../../service/index.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import { pathLengthMax } from '../limits.ts';
import { flagAdvice, flagIn } from './accessFields.ts';

const domainAdvice = 'Use host names such as shop.example.org, without http:// and ports.';

/** A path as requests have it: in visible ASCII, without a query. */
export const urlPathSchema = z
  .string()
  .max(pathLengthMax)
  .regex(/^\/[!$-)+-;=@-[\]_a-z~]*$/);

export function readDomains(value: FieldValue, service: OpenService): Advice {
  const domains = value.list?.map((domain) => domain.toLowerCase());
  if (domains === undefined) return domainAdvice;
  if (domains.length > domainsMax) return `Too many domains. Use at most ${domainsMax} for a service.`;

  for (const [index, domain] of domains.entries()) {
    if (domain.length <= pathLengthMax && domainPattern.test(domain)) continue;

    const item = value.items?.[index] ?? value;
    item.report(`Invalid domain in service ${service.name}: ${item.shown}. ${adviceForDomain(domain)}`);
  }

  service.domains = domains;
  return undefined;
}

export function adviceForDomain(domain: string): string {
  if (domain.includes('*')) return 'Wildcards are not supported. List each host name.';
  if (domain.includes('_')) return 'A host name cannot have an underscore. Use a dash.';
  if (/(?![a-z])\p{L}/u.test(domain)) return 'Write it in Punycode, which begins with xn--.';

  return domainAdvice;
}

export function readPath({ text = '', format }: FieldValue, service: OpenService): Advice {
  // Version 0.5.0 deploys Compose files with such a path.
  const hasQuery = /[?#]/.test(text) && format !== 'compose';
  if (!isUrlPath(text) || hasQuery) return `Use a path such as /docs.${lengthAdviceFor(text)}`;

  service.path = text;
  return undefined;
}

export function readCheck({ text = '' }: FieldValue, service: OpenService): Advice {
  if (!isUrlPath(text)) return `Use a path such as /healthz.${lengthAdviceFor(text)}`;

  service.check = text;
  service.isCheckExplicit = true;
  return undefined;
}

export function readCompress(value: FieldValue, service: OpenService): Advice {
  const compresses = flagIn(value);
  if (compresses === false) service.isUncompressed = true;

  return compresses === undefined ? flagAdvice : undefined;
}

function isUrlPath(text: string): boolean {
  return /^\/\S*$/.test(text) && text.length <= pathLengthMax;
}

function lengthAdviceFor(path: string): string {
  return path.length > pathLengthMax ? ` It may have ${pathLengthMax} characters.` : '';
}

export function reasonToIgnoreCheck(service: StoredService, all: readonly StoredService[]): string | undefined {
  if (service.protocol === 'tcp') return 'does not speak HTTP';

  return isWorker(service, all) ? 'has no path and no domains' : undefined;
}

/** Returns the addresses of a service: its domains, or that of the application, each with its path. */
export function routesOf({ path, domains, extraAddresses = [] }: StoredService): readonly string[] {
  const own = path === '' ? [] : (domains.length === 0 ? [''] : domains).map((domain) => domain + path);

  return [...own, ...extraAddresses.map((one) => one.domain + one.path)];
}
