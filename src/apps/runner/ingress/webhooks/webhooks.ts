import type { IncomingMessage, ServerResponse } from 'node:http';
import { webhookPathPrefix } from '../../../../management/httpApi/index.ts';
import { webhookBytesMax, webhookLookupMsMax, webhookMsMax, webhookSecretsKeptMs, webhooksMax } from '../limits.ts';
import { SignatureCheck } from './signature.ts';

type Secrets = readonly (readonly [app: string, secret: string])[] | undefined;
type Reply = readonly [status: number, text: string];

export interface WebhooksHost {
  /** Asks the peer for the secrets, which come by `onSecrets`. */
  lookUp(): void;
  onWebhook(app: string): void;
}

/** The same for an unknown application, so that the reply names none. */
const refused: Reply = [403, 'Invalid signature, or no such application. selfman git webhook shows the settings.'];

export function isWebhook({ url = '' }: IncomingMessage): boolean {
  return url.startsWith(webhookPathPrefix);
}

/** Takes the webhooks of repositories. SOURCE-6: one only wakes the loop, and nothing reads its body. */
export class Webhooks {
  host: WebhooksHost | undefined;
  #secrets: Promise<Secrets> | undefined;
  #onSecrets: ((secrets: Secrets) => void) | undefined;
  #open = 0;

  onSecrets(secrets: Secrets): void {
    this.#onSecrets?.(secrets);
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    const send = ([status, text]: Reply): void => {
      response.writeHead(status, { 'content-type': 'text/plain', connection: 'close' }).end(`${text}\n`);
    };

    if (request.method !== 'POST') return send([405, 'This address takes the webhooks of a repository: use POST.']);
    if (this.#open >= webhooksMax) return send([503, 'This peer has too many webhooks. Try again.']);

    const timeout = setTimeout(() => request.destroy(), webhookMsMax);
    this.#open++;

    this.#replyTo(request)
      .then(send, () => response.destroy())
      .finally(() => {
        clearTimeout(timeout);
        this.#open--;
      });
  }

  /** Rejects if the client leaves. */
  async #replyTo(request: IncomingMessage): Promise<Reply> {
    const app = request.url!.slice(webhookPathPrefix.length).replace(/\/?(\?.*)?$/, '');
    const secrets = await this.#readSecrets();
    if (secrets === undefined) return [503, 'The store is unreachable. The next poll finds the push.'];

    const secret = secrets.find(([name]) => name === app)?.[1];
    if (!secret) return refused;

    const check = new SignatureCheck(secret);
    let bytes = 0;
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      bytes += chunk.length;
      if (bytes > webhookBytesMax) return [413, 'The webhook is too large. The next poll finds the push.'];

      check.add(chunk);
    }
    if (!check.isValid(request.headers)) return refused;

    this.host?.onWebhook(app);
    return [202, 'The repository will be checked.'];
  }

  /** All requests of a second share one answer, so that strangers cannot load the store. */
  #readSecrets(): Promise<Secrets> {
    if (this.#secrets !== undefined) return this.#secrets;

    this.#secrets = new Promise((resolve) => {
      const timeout = setTimeout(() => this.onSecrets(undefined), webhookLookupMsMax).unref();

      this.#onSecrets = (secrets) => {
        this.#onSecrets = undefined;
        clearTimeout(timeout);
        setTimeout(() => (this.#secrets = undefined), webhookSecretsKeptMs).unref();
        resolve(secrets);
      };
    });

    this.host?.lookUp();
    return this.#secrets;
  }
}
