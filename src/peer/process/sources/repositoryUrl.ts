import { failure, type Result, success } from '../../../foundation/base/index.ts';

export interface RepositoryUrl {
  readonly isSsh: boolean;
  /** The web server that probably has it, such as `https://example.org`. */
  readonly origin: string;
  /** The parts of its path, without `.git`. */
  readonly path: readonly string[];
}

const forms = 'Use https://HOST/OWNER/REPOSITORY.git, or git@HOST:OWNER/REPOSITORY.git';
const hostPattern = /^([a-z\d][\w.-]*|\[[\da-f:.]+\])$/i;
const shortSsh = /^(?:\w[\w.-]*@)([^/:@[\]]+|\[[^\]]+\]):(?!\/\/)(.+)$/;

/** Accepts only URLs that name a host. Git would also take a path of the peer, or a program. */
export function parseRepositoryUrl(text: string): Result<RepositoryUrl, string> {
  const invalid = failure(`the URL of the repository is invalid. ${forms}`);
  if (/[\s\p{Cc}\\?#]/u.test(text)) return invalid;

  const [, shortHost, shortPath] = shortSsh.exec(text) ?? [];
  const full = shortHost === undefined ? text : `ssh://${shortHost}/${shortPath}`;
  if (!/^(https?|ssh):\/\/[^/]/.test(full) || !URL.canParse(full) || shortPath?.startsWith('-')) return invalid;

  const { protocol, username, password, hostname, origin, pathname } = new URL(full);
  const isSsh = protocol === 'ssh:';
  if (password !== '' || (username !== '' && !isSsh))
    return failure('the URL of the repository has a login, which all users could read. Give it as the token');
  if (!hostPattern.test(hostname) || username.startsWith('-')) return invalid;

  const path = pathname
    .replace(/\.git\/*$/, '')
    .split('/')
    .filter((part) => part !== '');
  return path.length === 0 ? invalid : success({ isSsh, origin: isSsh ? `https://${hostname}` : origin, path });
}

/** Returns the addresses at which GitHub, GitHub Enterprise, Gitea or Forgejo would have their API. */
export function apisOf({ origin, path }: RepositoryUrl): readonly string[] {
  if (path.length < 2) return [];
  if (/^https?:\/\/((www|ssh)\.)?github\.com$/.test(origin)) return ['https://api.github.com'];
  if (origin.endsWith('.ghe.com')) return [origin.replace('://', '://api.')];

  return [[origin, ...path.slice(0, -2), 'api/v1'].join('/'), `${origin}/api/v3`];
}
