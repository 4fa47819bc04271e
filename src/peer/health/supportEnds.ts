import type { Distribution } from '../../management/httpApi/index.ts';

// The projects release by a calendar, so rules stay right for longer than tables. Each returns a day, as `2028-04-30`.

const firstYearlyNode = 26;

export function endOfNode(version: string): string {
  const major = Number.parseInt(version, 10);
  if (major >= firstYearlyNode) return `${2003 + major}-04-30`;

  return major % 2 === 0 ? `${2016 + major / 2}-04-30` : `${2013 + (major + 1) / 2}-06-01`;
}

/** The last release is on the second Thursday of that November. */
export function endOfPostgres(major: number): string {
  return `${2012 + major}-11-08`;
}

/** The end of the free security updates; undefined for another distribution, or for Debian testing. */
export function endOfDistribution({ id, version }: Distribution): string | undefined {
  if (id === 'debian' && /^\d+$/.test(version)) return `${2004 + 2 * Number(version)}-06-30`;

  const [, digits, month] = (id === 'ubuntu' && /^(\d\d)\.(04|10)$/.exec(version)) || [];
  if (digits === undefined) return undefined;

  const year = 2000 + Number(digits);
  if (month === '10') return `${year + 1}-07-01`;
  return year % 2 === 0 ? `${year + 5}-04-30` : `${year + 1}-01-01`;
}
