import { createHmac, hash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** Checks that a webhook has a secret: by the signature of its raw body, or by the secret itself, as GitLab sends it. */
export class SignatureCheck {
  readonly #secret: string;
  readonly #signature: ReturnType<typeof createHmac>;

  constructor(secret: string) {
    this.#secret = secret;
    this.#signature = createHmac('sha256', secret);
  }

  add(chunk: Uint8Array): void {
    this.#signature.update(chunk);
  }

  /** Called once, after the whole body. Gitea and Forgejo send the header of GitHub too, and Bitbucket its older name. */
  isValid(headers: IncomingHttpHeaders): boolean {
    const expected = `sha256=${this.#signature.digest('hex')}`;
    const signature = headers['x-hub-signature-256'] ?? headers['x-hub-signature'];

    return isSame(signature, expected) || isSame(headers['x-gitlab-token'], this.#secret);
  }
}

function isSame(given: IncomingHttpHeaders[string], expected: string): boolean {
  if (typeof given !== 'string' || given === '') return false;

  return timingSafeEqual(hash('sha256', given, 'buffer'), hash('sha256', expected, 'buffer'));
}
