import { isIPv6 } from 'node:net';
import { type Bytes, failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Login } from '../remote/index.ts';

/** The parts of the address that `connect` takes. */
export interface StoreUrl {
  readonly isTls: boolean;
  readonly login: Login;
  /** Each is `host:port`, with brackets around an IPv6 address. */
  readonly addresses: readonly string[];
}

const form = 'Use redis://[user:password@]host:port[,host:port...], or rediss:// for TLS';
const defaultPort = 6401;
const addressesMax = 64;

/** Parses the address of a store. A failure says what to do, and never repeats the text, which may have a password. */
export function parseStoreUrl(url: unknown): Result<StoreUrl, string> {
  if (typeof url !== 'string' || url.trim() === '') {
    const hint = 'An application gets REDIS_URL if its service depends on one with `store: redis`';
    return failure(`no address was given. ${form}. ${hint}`);
  }

  const [, scheme = 'redis', rest = ''] = /^(?:([a-z][a-z0-9+.-]*):\/\/)?(.*)$/is.exec(url.trim())!;
  if (!/^rediss?$/i.test(scheme)) return failure(`invalid scheme ${scheme}://. ${form}`);
  if (rest.includes('://')) return failure(`the scheme is given twice. ${form}`);

  const at = rest.lastIndexOf('@');
  const [hosts = '', ...path] = rest.slice(at + 1).split('/');
  if (/^[1-9]\d?$/.test(path.join('/')))
    return failure('this client uses database 0 only. Remove the number from the address, or use a Redis client');
  if (!['', '0'].includes(path.join('/'))) return failure(`no path and no options follow the port. ${form}`);

  const addresses = hosts.split(',').map((host) => addressOf(host.trim()));
  const invalid = addresses.indexOf(undefined);
  if (invalid >= 0) return failure(`address ${invalid + 1} is invalid. ${form}`);
  if (addresses.length > addressesMax) return failure(`more than ${addressesMax} addresses. A few are enough`);

  const login = at < 0 ? [] : loginOf(rest.slice(0, at));
  return success({ isTls: scheme.toLowerCase() === 'rediss', login, addresses: [...new Set(addresses as string[])] });
}

function addressOf(text: string): string | undefined {
  const [, host, ipv6, port = String(defaultPort)] = /^([\w.-]+|\[(.+)\])(?::(\d{1,5}))?$/.exec(text) ?? [];
  const isValid = host !== undefined && (ipv6 === undefined || isIPv6(ipv6)) && +port >= 1 && +port <= 65_535;
  return isValid ? `${host}:${+port}` : undefined;
}

function loginOf(text: string): Login {
  const [user = '', ...password] = text.split(':');
  if (user !== '') return [decoded(user), decoded(password.join(':'))];
  return password.join(':') === '' ? [] : [decoded(password.join(':'))];
}

/** A percent sign without two hexadecimal digits stands for itself, as in browsers. */
function decoded(text: string): Bytes {
  const bytes = Buffer.from(text).toString('latin1');
  const unescaped = bytes.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(unescaped, 'latin1');
}
