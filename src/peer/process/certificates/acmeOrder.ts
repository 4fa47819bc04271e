import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { acmeOrderMsMax, acmePollMs, acmePollMsMax, acmeRequestMsMax } from '../core/limits.ts';
import type { AcmeAccount } from './certificateRecords.ts';

/** Why the authority gave no certificate. */
export interface OrderFailure {
  readonly problem: string;
  /** How long the authority asks to wait; 0 if it does not say. */
  readonly retryAfterMs: number;
}

class Refusal extends Error {
  readonly retryAfterMs: number;

  constructor(message: string, retryAfter: string) {
    super(message);
    this.retryAfterMs =
      (/^\d+$/.test(retryAfter) ? 1_000 * Number(retryAfter) : Date.parse(retryAfter) - Date.now()) || 0;
  }
}

type AcmeLibrary = typeof import('acme-client');
let library: Promise<AcmeLibrary> | undefined;

/** The library takes as much memory as the rest of a peer's code, so it is loaded for the first order. */
async function loadLibrary(): Promise<AcmeLibrary> {
  const { default: loaded } = await import('acme-client');
  const { axios } = loaded;
  // The library's own retries sleep for as long as `Retry-After` says, and turn a network error into a TypeError.
  axios.interceptors.request.clear();
  axios.interceptors.response.clear();
  axios.defaults.timeout = acmeRequestMsMax;

  axios.interceptors.response.use(
    (response) => {
      const { status, data, headers } = response;
      if (status !== 429 && status < 500) return response;
      const detail = typeof data?.detail === 'string' ? `: ${data.detail}` : '';
      throw new Refusal(`the authority answered with status ${status}${detail}`, String(headers['retry-after'] ?? ''));
    },
    ({ message, code }: NodeJS.ErrnoException) => {
      throw new Error(`the authority cannot be reached: ${message || code}`);
    },
  );

  return loaded;
}

/**
 * Orders a certificate by ACME: that of a wildcard by DNS-01, and others by HTTP-01. `publish` resolves when the authority
 * can find the response to a challenge. Both results are PEM.
 */
export async function orderCertificate(
  account: AcmeAccount,
  domain: string,
  publish: (token: string, response: string) => Promise<void>,
): Promise<Result<{ readonly certificate: string; readonly key: string }, OrderFailure>> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_resolve, reject) => {
    const problem = `the authority did not finish within ${acmeOrderMsMax / 1_000} s`;
    timer = setTimeout(() => reject(new Error(problem)), acmeOrderMsMax).unref();
  });
  try {
    library ??= loadLibrary();
    const { Client, crypto } = await library;
    const polling = { backoffMin: acmePollMs, backoffMax: acmePollMsMax };
    const client = new Client({ directoryUrl: account.directory, accountKey: account.key, ...polling });
    const [key, csr] = await crypto.createCsr({ commonName: domain, altNames: [domain] });

    // The library updates an account that exists, and an authority may refuse an update without a contact.
    if (account.email === '') await client.createAccount({ onlyReturnExisting: true }).catch(() => undefined);

    const order = client.auto({
      csr,
      ...(account.email !== '' && { email: account.email }),
      termsOfServiceAgreed: true,
      challengePriority: [domain.startsWith('*.') ? 'dns-01' : 'http-01'],
      // The name may lead to the peers only from outside.
      skipChallengeVerification: true,
      challengeCreateFn: (_authorization, { token }, response) => publish(token, response),
      challengeRemoveFn: async () => undefined,
    });
    return success({ certificate: await Promise.race([order, timeout]), key: key.toString() });
  } catch (error) {
    return failure({
      problem: (error as Error).message,
      retryAfterMs: error instanceof Refusal ? error.retryAfterMs : 0,
    });
  } finally {
    clearTimeout(timer);
  }
}
