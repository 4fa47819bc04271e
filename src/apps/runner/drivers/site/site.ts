import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { open, readFile, realpath } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join, posix, relative, sep } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { credentialIn, isMeantForServer, mayHaveCredential } from '../../../hosting/service/index.ts';
import type { Compressor } from '../../ingress/index.ts';
import type { SiteTask } from '../../workload/index.ts';
import { type FoundFile, send, sendMissing } from './fileResponse.ts';

/** The files of a service and its URL path. `files` is the hash of all files of the release. */
type Place = Pick<SiteTask, 'files' | 'folder' | 'path' | 'fallback'>;

/** The extensions that are tried for a path, and for the index page of a folder. */
const ends = ['', '.html', '.htm'];
const hidden = /\/\.(?!well-known\/)/;
/** The page for 404 responses. */
const missingPage = '404.html';

/** Serves the files in a folder of a release. Symbolic links are followed only within the release. */
export class Site {
  readonly #release: string;
  /** The served folder within the release, with its links resolved. */
  readonly #top: string;
  readonly #place: Place;
  /** Whether a file of the release has a credential, by its real path. */
  readonly #searched = new Map<string, boolean>();

  private constructor(release: string, top: string, place: Place) {
    this.#release = release;
    this.#top = top;
    this.#place = place;
  }

  /** Throws if the release has no such folder. */
  static async open(release: string, place: Place): Promise<Site> {
    const real = await realpath(release);
    const top = await realPathIn(real, place.folder);
    if (top === undefined) throw new Error(`the release has no folder ${place.folder}`);

    return new Site(real, relative(real, top) || '.', place);
  }

  /** Resolves when the response is complete or aborted. */
  async serve(request: IncomingMessage, response: ServerResponse, compressor?: Compressor): Promise<void> {
    try {
      await this.#response(request, response, compressor);
    } catch {
      // The client has left, or the disk has failed. A truncated response must not look complete.
      if (response.headersSent) response.destroy();
      else response.writeHead(500).end('The file cannot be read now.\n');
    }
  }

  async #response(request: IncomingMessage, response: ServerResponse, compressor?: Compressor): Promise<void> {
    const path = this.#pathOf(request);
    const page = await this.#find(path);
    const found = page ?? (await this.#open(missingPage));
    try {
      const isOfFolder = page !== undefined && posix.dirname(page.name) === path;
      const location = isOfFolder ? withSlash(request) : undefined;
      const isRead = request.method === 'GET' || request.method === 'HEAD';
      if (page !== undefined && !isRead)
        response.writeHead(request.method === 'OPTIONS' ? 204 : 405, { allow: 'GET, HEAD, OPTIONS' }).end();
      else if (location !== undefined) response.writeHead(302, { location }).end();
      else if (page !== undefined) await send(page, { request, response, compressor });
      else await sendMissing(found, { request, response, compressor });
    } finally {
      await found?.file.close();
    }
  }

  /** Returns the path within the folder, without the path at which the service is mounted. */
  #pathOf({ url = '/' }: IncomingMessage): string {
    const { path } = this.#place;
    const own = url.replace(/\?.*$/s, '').slice(path.length > 1 ? path.length : 0);
    return posix.normalize(`/${attempt(() => decodeURIComponent(own)) ?? own}`);
  }

  async #find(path: string): Promise<FoundFile | undefined> {
    if (hidden.test(path)) return undefined;

    const bare = path.replace(/\/$/, '');
    for (const end of ends) {
      const found = (bare !== '' && (await this.#open(bare + end))) || (await this.#open(`${bare}/index${end}`));
      if (found) return found;
    }

    const { fallback } = this.#place;
    // A path with an extension is a missing file, not a page of the application.
    return fallback === '' || /\.\w+$/.test(path) ? undefined : this.#open(fallback);
  }

  async #open(name: string): Promise<FoundFile | undefined> {
    const real = await realPathIn(this.#release, join(this.#place.folder, name));
    // SITE-1: a link does not make a file public, so its target counts.
    if (real === undefined || isMeantForServer(relative(this.#release, real), this.#top)) return undefined;

    const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
    const file = await open(real, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const stats = await file.stat();
    const content = this.#place.files + real.slice(this.#release.length);
    const etag = `"${createHash('sha256').update(content).digest('base64url')}"`;
    if (stats.isFile() && !(await this.#hasCredential(real, stats.size)))
      return { file, name, bytes: stats.size, etag };

    await file.close();
    return undefined;
  }

  async #hasCredential(real: string, bytes: number): Promise<boolean> {
    if (!mayHaveCredential(real, bytes)) return false;

    const known = this.#searched.get(real) ?? credentialIn(real, await readFile(real, 'latin1')) !== undefined;
    this.#searched.set(real, known);
    return known;
  }
}

/** Resolves links. Undefined if the file is missing, or outside the release. */
async function realPathIn(release: string, path: string): Promise<string | undefined> {
  const real = await realpath(join(release, path)).catch(() => undefined);

  return real === release || real?.startsWith(release + sep) ? real : undefined;
}

/**
 * Redirect target for a folder without a trailing slash, so that relative links work; undefined: no redirect. The
 * target is relative, so a client cannot make it name another host.
 */
function withSlash({ url = '/' }: IncomingMessage): string | undefined {
  const [path = '', ...query] = url.split('?');
  const last = path.slice(path.lastIndexOf('/') + 1);
  return last === '' ? undefined : `./${[`${last}/`, ...query].join('?')}`;
}
