import type { Dispatcher } from 'undici';
import { type ImageReference, isOnLoopback } from './imageReference.ts';
import { headMsMax, tokenBytesMax } from './limits.ts';
import { manifestType } from './manifest.ts';

const accepted = [
  manifestType,
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.docker.distribution.manifest.v2+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
].join(', ');

let proxyAgent: Dispatcher | undefined;

/**
 * Asks for the digest of a tag with HEAD, which Docker Hub does not count as a pull, and which `skopeo` cannot send. `login`:
 * `USER:PASSWORD`. Undefined after any failure.
 */
export async function digestOfTag(reference: ImageReference, login?: string): Promise<string | undefined> {
  const { registry, name, version } = reference;
  const protocol = isOnLoopback(reference) ? 'http:' : 'https:';
  const host = registry === 'docker.io' ? 'registry-1.docker.io' : registry;
  const repository = name.slice(registry.length + 1);
  const url = `${protocol}//${host}/v2/${repository}/manifests/${version.slice(1)}`;

  const proxy = protocol === 'https:' && (await proxyOption());
  const limits = { ...proxy, redirect: 'error', signal: AbortSignal.timeout(headMsMax) } as const;
  const head = (headers = {}) => fetch(url, { ...limits, method: 'HEAD', headers: { accept: accepted, ...headers } });

  try {
    let response = await head();
    if (response.status === 401) {
      const headers = login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
      if (/^Basic\b/i.test(response.headers.get('www-authenticate') ?? '')) response = await head(headers);
      else {
        const token = await tokenIn(await fetch(tokenUrlOf(response, protocol, repository), { ...limits, headers }));
        response = await head({ authorization: `Bearer ${token}` });
      }
    }

    return (response.ok && response.headers.get('docker-content-digest')) || undefined;
  } catch {
    // `skopeo` asks next, and reports the reason.
    return undefined;
  }
}

/** `fetch` ignores the proxy of the machine, which `skopeo` uses. */
async function proxyOption(): Promise<object | undefined> {
  if (!process.env['https_proxy'] && !process.env['HTTPS_PROXY']) return undefined;

  const { EnvHttpProxyAgent } = await import('undici');
  proxyAgent ??= new EnvHttpProxyAgent();
  return { dispatcher: proxyAgent };
}

/** Throws unless the response names a token service with the protocol of the registry. */
function tokenUrlOf({ headers }: Response, protocol: string, repository: string): URL {
  const challenge = /^Bearer (.*)/i.exec(headers.get('www-authenticate') ?? '')?.[1] ?? '';
  const fieldOf = (name: string): string => new RegExp(`\\b${name}="([^"]*)"`).exec(challenge)?.[1] ?? '';

  const url = new URL(fieldOf('realm'));
  if (url.protocol !== protocol) throw new Error('the token service has another protocol');

  url.searchParams.set('service', fieldOf('service'));
  url.searchParams.set('scope', `repository:${repository}:pull`);
  return url;
}

async function tokenIn({ body }: Response): Promise<string> {
  let json = '';
  for await (const chunk of body ?? []) {
    json += Buffer.from(chunk).toString();
    if (json.length > tokenBytesMax) throw new Error('the token is too long');
  }

  const { token, access_token: accessToken } = JSON.parse(json);
  return token ?? accessToken;
}
