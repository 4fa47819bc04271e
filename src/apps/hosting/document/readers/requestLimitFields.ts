import { z } from 'zod';
import { failure, type Result, success } from '../../../../foundation/base/index.ts';
import { duration, size } from '../../../../management/autopilot/document/index.ts';
import { hasRequestLimits, isPublic, type RateLimit, type StoredService } from '../../service/index.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import { bodyBytesMax, pathLengthMax, ratePeriodMsMax, ratePeriodMsMin, rateRequestsMax, ratesMax } from '../limits.ts';

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
const period = duration({ min: ratePeriodMsMin, max: ratePeriodMsMax }, 's');
const bodySize = size({ min: 1, max: bodyBytesMax });

const ratesAdvice = `Write up to ${ratesMax} paths with their rates, such as POST /login: 10 per minute.`;
const bodySizeAdvice = `Use a size with a unit, such as 10 MB, from ${bodySize.allowed}.`;

export const rateSchema = z.object({
  method: z.string().max(pathLengthMax),
  path: z.string().max(pathLengthMax).startsWith('/'),
  requests: z.number().int().min(1).max(rateRequestsMax),
  periodMs: z.number().min(ratePeriodMsMin).max(ratePeriodMsMax),
});

export function readRates({ entries }: FieldValue, service: OpenService): Advice {
  if (entries === undefined || entries.length === 0 || entries.length > ratesMax) return ratesAdvice;

  const rates: RateLimit[] = [];
  for (const [subject, value] of entries) {
    const rate = parseRate(subject, value.text ?? '', rates);
    if (rate.ok) rates.push(rate.value);
    else value.report(`Invalid rate limit for ${subject}. ${rate.error}`);
  }

  service.rates = rates;
  return undefined;
}

export function readBodySize({ text = '' }: FieldValue, service: OpenService): Advice {
  const bytes = bodySize.parse(text);
  if (bytes === undefined) return bodySizeAdvice;

  service.bodyBytesMax = Number(bytes);
  return undefined;
}

/** Parses a subject such as `POST /login` and a text such as `10 per minute`. The error is an advice. */
function parseRate(subject: string, text: string, earlier: readonly RateLimit[]): Result<RateLimit, string> {
  const [, verb = '', path] = /^(?:([a-z]+)\s+)?(\/\S*)$/i.exec(subject.trim()) ?? [];
  const method = verb.toUpperCase();
  if (path === undefined || path.length > pathLengthMax) return failure('Use a path such as /login or POST /login.');
  if (method !== '' && !methods.includes(method)) return failure(`Use no method, or one of ${methods.join(', ')}.`);

  if (/[*?#;{]|\/:|\/\.\.(\/|$)/.test(path))
    return failure('Use a plain path without a pattern or a query. It covers all paths below it.');
  if (/[^!-~]/.test(path)) return failure('Write characters outside ASCII as in a URL, such as %C3%A9.');
  if (earlier.some((one) => one.method === method && one.path === path))
    return failure('The path has a rate already. Remove one of them.');

  const [, count, time = ''] = /^(\d+)(?:\s*r|\s+requests?)?(?:\s*\/|\s+per\s)\s*(\S.*)$/i.exec(text.trim()) ?? [];
  const requests = Number(count ?? 0);
  const periodMs = period.parse(/^\d/.test(time) ? time : `1 ${time}`);
  if (requests < 1 || requests > rateRequestsMax || periodMs === undefined)
    return failure(`Use a rate such as 10 per minute or 5 per 15 min: 1 to ${rateRequestsMax} in ${period.allowed}.`);

  return success({ method, path, requests, periodMs: Number(periodMs) });
}

/** Returns why the request limits of a service would have no effect; undefined if they have one. */
export function requestLimitProblem(service: StoredService): string | undefined {
  const { name, path, rates = [] } = service;
  if (!hasRequestLimits(service)) return undefined;
  if (!isPublic(service))
    return `Service ${name} gets no HTTP requests from clients. Give it a path, or remove rate_limits and max_body_size.`;

  const own = path.toLowerCase();
  const foreign = rates
    .map((one) => one.path.toLowerCase())
    .find((one) => !one.startsWith(own) && !own.startsWith(one));
  return foreign && `Service ${name} serves ${path}, and not ${foreign}. Write the whole path in rate_limits.`;
}
