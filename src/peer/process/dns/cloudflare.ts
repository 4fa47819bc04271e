import { z } from 'zod';
import { attempt, canonicalAddress } from '../../../foundation/base/index.ts';
import { dnsRequestMsMax, dnsResponseBytesMax } from './limits.ts';
import {
  AliasError,
  type DnsProvider,
  type FoundRecords,
  RateLimitError,
  type RecordSet,
  type RecordUpdate,
} from './provider.ts';

const usualUrl = 'https://api.cloudflare.com/client/v4';
/** The time to live "automatic", which means five minutes. */
const automaticTtl = 1;
/** A client that exceeds the rate limit is blocked for this long. */
const blockedMs = 300_000;
const pageLength = 1_000;

const envelopeSchema = z.object({
  success: z.boolean(),
  errors: z.array(z.object({ message: z.string() })).nullish(),
  result: z.unknown(),
});
const zonesSchema = z.array(z.object({ id: z.string().regex(/^\w+$/), name: z.string() }));
const recordsSchema = z.array(
  z.object({
    id: z.string(),
    name: z.string(),
    type: z.string(),
    content: z.string().optional(),
    ttl: z.number(),
    proxied: z.boolean().optional(),
  }),
);
type StoredRecord = z.infer<typeof recordsSchema>[number];

/** Changes zones through Cloudflare's API. Its token needs the permissions to read zones and to edit DNS. */
export class CloudflareProvider implements DnsProvider {
  readonly #token: string;
  readonly #url: string;
  /** By the name of a record. */
  readonly #zoneIds = new Map<string, string>();

  /** Cloudflare's own libraries read the same variable. */
  constructor(token: string, url = process.env['CLOUDFLARE_BASE_URL'] ?? usualUrl) {
    this.#token = token;
    this.#url = url;
  }

  async read(set: RecordSet): Promise<FoundRecords> {
    const records = await this.#recordsOf(set);

    return {
      values: records.map(contentOf),
      isProxied: records.some(({ proxied }) => proxied),
      isKeptLongerThan: (ttlSeconds) => records.some((record) => isKeptLonger(record, ttlSeconds)),
    };
  }

  /** A new address is proxied if the others are. */
  async update(set: RecordSet, { kept, ttlSeconds: ttl, removed }: RecordUpdate): Promise<void> {
    const records = await this.#recordsOf(set);
    const settings = records.some(({ proxied }) => proxied) ? { proxied: true, ttl: automaticTtl } : { ttl };
    const missing = kept.filter((value) => !records.map(contentOf).includes(value));
    const gone = records.filter((one) => removed.includes(contentOf(one)));
    const staying = records.filter((one) => !gone.includes(one));

    // DNS-2: the patch makes the batch fail if a record that should stay has been deleted meanwhile.
    const batch = {
      deletes: gone.map(({ id }) => ({ id })),
      patches: staying.map((one) => ({ id: one.id, ttl: isKeptLonger(one, ttl) ? ttl : one.ttl })),
      posts: missing.map((value) => ({ ...set, content: set.type === 'TXT' ? `"${value}"` : value, ...settings })),
    };
    await this.#request(`/zones/${await this.#zoneIdOf(set.name)}/dns_records/batch`, z.unknown(), batch);
  }

  async #recordsOf({ name, type }: RecordSet): Promise<readonly StoredRecord[]> {
    const query = new URLSearchParams({ name, per_page: String(pageLength) });
    const path = `/zones/${await this.#zoneIdOf(name)}/dns_records?${query}`;

    const all = await this.#request(path, recordsSchema).catch((error: Error) => {
      // The zone may have been created again.
      this.#zoneIds.delete(name);
      throw error;
    });

    const own = all.filter((record) => record.name.toLowerCase() === name);
    const alias = own.find((record) => record.type === 'CNAME');
    if (alias !== undefined) throw new AliasError(name, contentOf(alias));

    return own.filter((record) => record.type === type);
  }

  /** The zone with the longest name wins. */
  async #zoneIdOf(name: string): Promise<string> {
    const known = this.#zoneIds.get(name);
    if (known !== undefined) return known;

    const labels = name.replace(/^(\*|_acme-challenge)\./, '').split('.');
    for (const candidate of labels.slice(0, -1).map((_, i) => labels.slice(i).join('.'))) {
      const zones = await this.#request(`/zones?${new URLSearchParams({ name: candidate })}`, zonesSchema);
      const zone = zones.find((one) => one.name === candidate);
      if (zone === undefined) continue;

      this.#zoneIds.set(name, zone.id);
      return zone.id;
    }

    throw new Error(`the token of Cloudflare reaches no zone with ${name}`);
  }

  async #request<T>(path: string, schema: z.ZodType<T>, body?: object): Promise<T> {
    const { status, headers, text } = await this.#fetch(path, body).catch(({ message, cause }: Error) => {
      throw new Error(`Cloudflare cannot be reached: ${cause instanceof Error ? cause.message : message}`);
    });
    if (status === 429)
      throw new RateLimitError(
        'the rate limit of Cloudflare is exceeded',
        1_000 * Number(headers.get('retry-after')) || blockedMs,
      );

    const envelope = envelopeSchema.safeParse(attempt(() => JSON.parse(text))).data;
    const result = envelope?.success ? schema.safeParse(envelope.result) : undefined;
    if (result?.success) return result.data;

    throw new Error(
      `Cloudflare has answered with status ${status}: ${envelope?.errors?.[0]?.message ?? 'an invalid response'}`,
    );
  }

  async #fetch(
    path: string,
    body: object | undefined,
  ): Promise<Pick<Response, 'status' | 'headers'> & { text: string }> {
    const response = await fetch(this.#url + path, {
      headers: { authorization: `Bearer ${this.#token}`, 'content-type': 'application/json' },
      redirect: 'error',
      signal: AbortSignal.timeout(dnsRequestMsMax),
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });

    let received = Buffer.alloc(0);
    for await (const chunk of response.body ?? []) {
      received = Buffer.concat([received, chunk]);
      if (received.length > dnsResponseBytesMax) throw new Error('its response is too large');
    }

    return { status: response.status, headers: response.headers, text: String(received) };
  }
}

function contentOf({ type, content = '' }: StoredRecord): string {
  return type === 'TXT' ? content.replace(/^"(.*)"$/, '$1') : (canonicalAddress(content) ?? content);
}

/** Visitors of a proxied name get Cloudflare's own addresses. */
function isKeptLonger({ ttl, proxied }: StoredRecord, ttlSeconds: number): boolean {
  return !proxied && (ttl === automaticTtl || ttl > ttlSeconds);
}
