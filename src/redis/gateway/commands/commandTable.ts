import { aclCommand } from '../access/aclCommand.ts';
import type { Client } from '../client.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { callCommands } from '../functions/callCommands.ts';
import { functionCommand } from '../functions/functionCommand.ts';
import { inspectionCommands } from '../inspection/inspectionCommands.ts';
import { argumentTextMax } from '../limits.ts';
import type { Request } from '../protocol/request.ts';
import { pubsubCommands } from '../pubsub/pubsubCommands.ts';
import { scriptCommands } from '../scripts/scriptCommands.ts';
import { bitmapCommands } from './bitmaps/bitmapCommands.ts';
import { clientCommands } from './client/clientCommand.ts';
import { fieldExpiryCommands } from './collections/fieldExpiries.ts';
import { hashCommands } from './collections/hashes.ts';
import { listCommands } from './collections/lists.ts';
import { setCommands } from './collections/sets.ts';
import { sortedCombinationCommands } from './collections/sortedCombinations.ts';
import { sortedRangeCommands } from './collections/sortedRanges.ts';
import { sortedSetCommands } from './collections/sortedSets.ts';
import { commandDocs } from './commandDocs.ts';
import { connectionCommands } from './connectionCommands.ts';
import { consistencyCommands } from './consistencyCommands.ts';
import { counterCommands } from './counters.ts';
import { databaseCommands } from './database.ts';
import { dumpCommands } from './dump/dumpCommands.ts';
import { expiryCommands } from './expiry.ts';
import { genericCommands } from './generic/genericCommands.ts';
import { geoCommands } from './geo/geoCommands.ts';
import { hyperloglogCommands } from './hyperloglog/hyperloglogCommands.ts';
import { keyCommands } from './keys.ts';
import { keyspaceCommands } from './keyspace.ts';
import { popCommands } from './pops.ts';
import { selfmanCommands } from './selfmanCommand.ts';
import { diagnosticCommands } from './server/diagnostics.ts';
import { persistenceCommands } from './server/persistenceCommands.ts';
import { serverCommands } from './server/serverCommands.ts';
import { entryCommands } from './streams/entryCommands.ts';
import { groupCommand } from './streams/groupCommands.ts';
import { infoCommand } from './streams/infoCommand.ts';
import { pendingCommands } from './streams/pendingCommands.ts';
import { readCommands } from './streams/readCommands.ts';
import { stringCommands } from './strings.ts';
import { transactionCommands } from './transactions.ts';
import { unsupportedCommands } from './unsupportedCommands.ts';

/** All commands of the gateway by their name in lower case. */
export const commandTable: ReadonlyMap<string, CommandEntry> = makeTable();

function makeTable(): ReadonlyMap<string, CommandEntry> {
  const table = new Map<string, CommandEntry>();
  const families = [
    stringCommands,
    counterCommands,
    setCommands,
    hashCommands,
    fieldExpiryCommands,
    listCommands,
    popCommands,
    sortedSetCommands,
    sortedRangeCommands,
    sortedCombinationCommands,
    entryCommands,
    readCommands,
    pendingCommands,
    [groupCommand, infoCommand],
    bitmapCommands,
    hyperloglogCommands,
    geoCommands,
    genericCommands,
    keyCommands,
    dumpCommands,
    expiryCommands,
    keyspaceCommands,
    connectionCommands,
    databaseCommands,
    scriptCommands,
    [functionCommand, ...callCommands],
    clientCommands,
    serverCommands,
    diagnosticCommands,
    inspectionCommands,
    persistenceCommands,
    transactionCommands,
    consistencyCommands,
    selfmanCommands,
    pubsubCommands,
    [commandDocs(table), aclCommand(table)],
  ];
  for (const entry of families.flat()) table.set(entry.name, entry);
  return table;
}

/** The error message for a command that is not in the table. */
export function unknownCommand(request: Request, { transaction }: Client): string {
  const name = request.word(0);
  if (transaction !== undefined && name === 'shutdown') return 'ERR Command not allowed inside a transaction';
  if (name === 'cluster') return 'ERR This instance has cluster support disabled';
  if (unsupportedCommands.has(name)) return `ERR Redis command '${name}' is not supported`;

  let given = '';
  for (let i = 1; i < request.count && given.length < argumentTextMax; i++) {
    given += `'${request.key(i).slice(0, argumentTextMax - given.length)}' `;
  }

  return `ERR unknown command '${request.key(0).slice(0, argumentTextMax)}', with args beginning with: ${given}`;
}
