import type { DataReport } from '../../management/httpApi/index.ts';
import type { Survey } from './survey.ts';

/** As a database names the architecture that `uname -m` prints. */
const architectures: Readonly<Record<string, string>> = { x86_64: 'linux x64', aarch64: 'linux arm64' };

/** What a machine lacks to hold the databases of a system. */
export interface DatabaseNeeds {
  readonly packages: readonly string[];
  /** The databases that need those, and the ones whose files are for another architecture. */
  readonly users: readonly string[];
  readonly foreign: readonly string[];
}

/** `wanted`: a further version that the operator names. */
export function databaseNeedsOf(
  { architecture, postgresPackages }: Survey,
  all: readonly DataReport[],
  wanted?: number,
): DatabaseNeeds {
  const further =
    wanted === undefined || postgresPackages.includes(`postgresql-${wanted}`) ? [] : [`postgresql-${wanted}`];
  const databases = all.flatMap(({ app, service, major, needs }) => {
    if (needs === undefined) return [];

    const ofVector = needs.extensions.includes('vector') ? [`postgresql-${major}-pgvector`] : [];
    const packages = needs.hasImage ? [] : [`postgresql-${major}`, ...ofVector];
    return {
      name: `${app}.${service}`,
      isForeign: needs.architecture !== architectures[architecture],
      missing: packages.filter((one) => !postgresPackages.includes(one)),
    };
  });
  const lacking = databases.filter(({ isForeign, missing }) => !isForeign && missing.length > 0);

  return {
    packages: [...new Set([...lacking.flatMap(({ missing }) => missing), ...further])].sort(),
    users: lacking.map(({ name }) => name),
    foreign: databases.flatMap(({ name, isForeign }) => (isForeign ? name : [])),
  };
}
