import type { Random } from '../../../foundation/base/index.ts';
import type { PostgresModel, SimulatedRun } from '../../models/index.ts';
import type { Acknowledged, Ledger } from '../ledger.ts';
import { migrationMsMax, migrationMsMin } from '../limits.ts';
import { waitFor } from '../waitFor.ts';

export interface MigrationHost {
  readonly ledger: Ledger;
  readonly random: Random;
  readonly run: SimulatedRun;
  /** The server of its database to which the gate of this machine leads now. */
  primary(): PostgresModel | undefined;
}

/** Returns the release command that creates a schema. */
export function migrationCommand(schema: number): string {
  return `migrate ${schema}`;
}

/** Models a tool that reads which migrations were applied, but takes no lock. */
export async function migrate(command: string, host: MigrationHost): Promise<void> {
  const isDone = await apply(Number(command.split(' ')[1]), host);

  if (!host.run.isStopped()) host.run.exit(isDone ? undefined : 'exit code 1');
}

async function apply(schema: number, host: MigrationHost): Promise<boolean> {
  const { ledger, random } = host;
  const server = await waitFor(host.primary, () => !host.run.isStopped());
  if (server === undefined) return false;

  const { term } = server.state!;
  const isConnected = (): boolean => !host.run.isStopped() && host.primary() === server && server.state!.term === term;
  const acknowledgementOf = (entry: number): Promise<Acknowledged | undefined> =>
    waitFor(() => ledger.acknowledgementOf(entry), isConnected);

  const read = isConnected() ? await acknowledgementOf(server.commit()!) : undefined;
  if (read === undefined) return false;
  if (ledger.migrationsUpTo(read).some((one) => one.schema === schema)) return true;

  const dueMs = performance.now() + random.between(migrationMsMin, migrationMsMax);
  await waitFor(() => performance.now() >= dueMs || undefined, isConnected);
  if (!isConnected()) return false;

  const entry = server.commit()!;
  ledger.migrations.push({ schema, entry });
  return (await acknowledgementOf(entry)) !== undefined;
}
