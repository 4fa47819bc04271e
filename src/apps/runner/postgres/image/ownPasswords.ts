import pg from 'pg';
import type { Gate } from '../gate/gate.ts';
import type { PostgresServer } from '../postgresServer.ts';
import { superuser } from '../settings.ts';

const rolesQuery = "select rolname, rolpassword from pg_catalog.pg_authid where rolname !~ '^pg_' and rolname <> $1";

/**
 * Replaces all passwords in the backup of another application. A role gets the one that it has in the running database,
 * which the init scripts have made with the secrets of this application, or else none.
 */
export async function keepOwnPasswords(restored: PostgresServer, gate: Gate): Promise<void> {
  const own = await passwordsBehind(gate);

  await restored.withSession(restored.maintenance, async (client) => {
    // The log would show a hash after an error.
    await client.query('set log_min_error_statement = panic');

    for (const { rolname } of (await client.query(rolesQuery, [superuser])).rows) {
      const hash = own.get(rolname);
      const password = hash ? client.escapeLiteral(hash) : 'null';
      await client.query(`alter role ${client.escapeIdentifier(rolname)} password ${password}`);
    }
  });
}

async function passwordsBehind(gate: Gate): Promise<ReadonlyMap<string, string | null>> {
  const { PGHOST: host, PGPORT, PGUSER: user, PGPASSWORD: password } = await gate.adminLogin();
  const client = new pg.Client({ host, port: Number(PGPORT), user, password, database: superuser });
  client.on('error', () => undefined);

  try {
    await client.connect();
    const { rows } = await client.query(rolesQuery, [superuser]);
    return new Map(rows.map(({ rolname, rolpassword }) => [rolname, rolpassword]));
  } finally {
    await client.end();
  }
}
