/** A later version of an extension can give a function other arguments. The grants in a dump then name no function. */
import type { Sessions } from './sourceCluster.ts';

const staleGrant =
  /^pg_restore: error: [^\n]*ERROR: +function [^\n]* does not exist\nCommand was: (GRANT|REVOKE) \w+ ON FUNCTION /;

const ofExtensions = `pg_proc p join pg_depend d on (d.classid, d.objid, d.deptype) = ('pg_proc'::regclass, p.oid, 'e')`;

const grantsQuery = `select p.oid::regprocedure::text, pronamespace::regnamespace::text, proname,
    case grantee when 0 then 'public' else grantee::regrole::text end
  from ${ofExtensions}, aclexplode(proacl) where grantee <> proowner`;

const statementsQuery = `select format('grant execute on function %s to %s', p.oid::regprocedure, $4::text) as statement
  from ${ofExtensions} where to_regprocedure($1) is null and pronamespace = to_regnamespace($2) and proname = $3`;

/** Returns why `pg_restore` has failed, from its messages; undefined if only such grants were at fault. */
export function restoreProblemIn(report: string): string | undefined {
  const errors = report.split(/^(?=pg_restore: )/m).filter((part) => part.startsWith('pg_restore: error: '));
  const other = errors.find((error) => !staleGrant.test(error));
  if (other !== undefined) return other.split('\n')[0]!.replace(/ +/g, ' ');

  return report.endsWith(`errors ignored on restore: ${errors.length}\n`) ? undefined : 'pg_restore has ended early';
}

/** Gives the grants of each such function to its successors. */
export async function copyStaleGrants(ofSource: Sessions, ofCopy: Sessions, database: string): Promise<void> {
  const grants = await ofSource(database, (client) => client.query({ text: grantsQuery, rowMode: 'array' }));

  await ofCopy(database, async (client) => {
    for (const grant of grants.rows)
      for (const { statement } of (await client.query(statementsQuery, grant)).rows) await client.query(statement);
  });
}
