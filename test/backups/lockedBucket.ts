import { hash } from 'node:crypto';
import { AwsClient } from 'aws4fetch';
import { expect } from 'vitest';
import { elementsIn, textIn } from '../../src/management/backup/bucket/xml.ts';
import { type CountedBucket, login } from './countedBucket.ts';

const client = new AwsClient({
  accessKeyId: login.accessKey,
  secretAccessKey: login.secretKey,
  service: 's3',
  retries: 0,
});
const bypass = { 'x-amz-bypass-governance-retention': 'true' };

/** A bucket on the server of a test, as the key of the peers can use it. That key has all rights. */
export class LockedBucket {
  /** The address of a repository in it. */
  readonly address: string;
  readonly #url: string;

  private constructor({ origin }: CountedBucket, name: string) {
    this.address = `${origin}/${name}/production`;
    this.#url = `${new URL(origin).origin}/${name}`;
  }

  /** Without `hasLocks` it only keeps versions. */
  static async create(server: CountedBucket, name: string, hasLocks = true): Promise<LockedBucket> {
    const bucket = new LockedBucket(server, name);
    const created = await bucket.send('PUT', '', undefined, { 'x-amz-bucket-object-lock-enabled': String(hasLocks) });
    expect(created.status).toBe(200);

    if (!hasLocks) await bucket.#setVersioning('Enabled');
    return bucket;
  }

  async send(
    method: string,
    path: string,
    body?: string | Buffer,
    headers = {},
  ): Promise<{ status: number; text: string }> {
    const checksum = body === undefined ? {} : { 'content-md5': hash('md5', body, 'base64') };
    const response = await client.fetch(this.#url + path, { method, body, headers: { ...headers, ...checksum } });

    return { status: response.status, text: await response.text() };
  }

  /** Returns the end of the lock of a live file of the repository; NaN without one. */
  async lockEndMsOf(name: string): Promise<number> {
    const { text } = await this.send('GET', `/production/${name}?retention`);

    return Date.parse(textIn(text, 'RetainUntilDate') ?? '');
  }

  /** Locks each version up to a date. */
  async extendLocks(untilMs: number): Promise<void> {
    const until = new Date(untilMs).toISOString();
    const lock = `<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>${until}</RetainUntilDate></Retention>`;

    for (const { key, id } of await this.#versions()) await this.send('PUT', `/${key}?retention&versionId=${id}`, lock);
  }

  /** Overwrites each object. `isDeleted`: then it gets a delete marker. */
  async overwriteAll(isDeleted: boolean, headers = {}): Promise<void> {
    for (const key of new Set((await this.#versions()).map(({ key }) => key))) {
      await this.send('PUT', `/${key}`, 'overwritten', headers);
      if (isDeleted) await this.send('DELETE', `/${key}`);
    }
  }

  /** Deletes all that it can, including delete markers, and overwrites the rest. Returns the number of deleted versions. */
  async destroy(): Promise<number> {
    const soon = new Date(Date.now() + 2_000).toISOString();
    const weakLock = `<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>${soon}</RetainUntilDate></Retention>`;
    const before = await this.#versions();
    await this.#setVersioning('Suspended');

    for (const { key, id } of before) {
      await this.send('PUT', `/${key}?retention&versionId=${id}`, weakLock, bypass);
      await this.send('DELETE', `/${key}?versionId=${id}`, undefined, bypass);
    }

    await this.send('DELETE', '', undefined, { 'x-minio-force-delete': 'true' });
    const left = await this.#versions();
    await this.overwriteAll(false);
    return before.length - left.length;
  }

  #setVersioning(status: string): Promise<unknown> {
    return this.send(
      'PUT',
      '?versioning',
      `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`,
    );
  }

  async #versions(): Promise<readonly { readonly key: string; readonly id: string }[]> {
    const { text } = await this.send('GET', '?versions');
    expect(textIn(text, 'IsTruncated')).toBe('false');

    const entries = [...elementsIn(text, 'Version'), ...elementsIn(text, 'DeleteMarker')];
    return entries.map((entry) => ({ key: textIn(entry, 'Key')!, id: textIn(entry, 'VersionId')! }));
  }
}
