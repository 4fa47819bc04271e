/** A server that takes updates by RFC 2136, with the key that signs them, or Cloudflare's API. */
export type DnsAccess =
  | { readonly kind: 'cloudflare'; readonly token: string }
  | {
      readonly kind: 'rfc2136';
      /** `host` or `host:port`. */
      readonly server: string;
      readonly algorithm: string;
      readonly keyName: string;
      /** In base64. */
      readonly secret: string;
    };

export const dnsProviderForms = 'cloudflare://TOKEN, or rfc2136://KEYNAME:SECRET@ns.example.org';
export const dnsTtlMsDefault = 60_000;

const cloudflarePattern = /^cloudflare:\/\/([\w-]{1,256})$/;
/** The key is written as for `nsupdate -y`. */
const rfc2136Pattern =
  /^rfc2136:\/\/(?:(hmac-sha(?:1|224|256|384|512)):)?((?:[\w-]{1,63}\.){0,3}[\w-]{1,63})\.?:([A-Za-z\d+/]{4,684}={0,2})@((?:[\w.-]{1,253}|\[[\da-f:]{2,45}\])(?::(\d{1,5}))?)\/?$/i;

/** Returns undefined if the text is no valid `dns.provider`. */
export function dnsAccessOf(text: string): DnsAccess | undefined {
  const token = cloudflarePattern.exec(text)?.[1];
  if (token !== undefined) return { kind: 'cloudflare', token };

  const [, algorithm = 'hmac-sha256', keyName, secret, server, port = '53'] = rfc2136Pattern.exec(text) ?? [];
  if (server === undefined || Number(port) < 1 || Number(port) > 65_535) return undefined;

  return {
    kind: 'rfc2136',
    server,
    algorithm: algorithm.toLowerCase(),
    keyName: keyName!.toLowerCase(),
    secret: secret!,
  };
}

/** Returns the entries of a setting that is a list. */
export function entriesOfList(text = ''): readonly string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}
