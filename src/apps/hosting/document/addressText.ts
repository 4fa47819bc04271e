import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { domainPattern } from '../../../management/autopilot/document/index.ts';
import { type Address, rootPath } from '../index.ts';
import { pathLengthMax } from './limits.ts';

/** Reads `shop.example.org` or `shop.example.org/blog`. */
export function parseAddress(text: string): Result<Address, string> {
  const [name = '', ...segments] = text.split('/');
  const domain = name.toLowerCase();
  const path = rootPath + segments.join('/').replace(/\/$/, '');

  const isValid = domainPattern.test(domain) && /^[^\s?#]+$/.test(path) && !path.includes('//');
  return isValid && Math.max(domain.length, path.length) <= pathLengthMax
    ? success({ domain, path })
    : failure(`invalid address ${text.slice(0, pathLengthMax)}. Write shop.example.org or shop.example.org/blog`);
}
