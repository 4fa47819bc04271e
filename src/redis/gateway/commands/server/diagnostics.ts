import { type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { type Plan, replyWith, sayKeys } from '../../plan.ts';
import { planSubcommand, type Subcommand } from '../subcommands.ts';

const zero = replyWith((reply) => reply.integer(0));
const empty = sayKeys([]);

function family(name: string, flags: string, since: string, summary: string, parts: Parts): CommandEntry {
  const table = new Map<string, Subcommand>(
    Object.entries(parts).map(([word, [arity, plan]]) => [word, { arity, plan: () => plan }]),
  );
  return entriesOf('server', noKeys)(name, -2, flags, since, summary, (...args) =>
    planSubcommand(name, table, ...args),
  );
}

/** The arity and the reply of each subcommand. */
type Parts = Readonly<Record<string, readonly [number, Plan]>>;

/**
 * Monitoring tools and test suites stop if these are unknown. They reply as Redis does when the feature is turned off,
 * which CONFIG GET reports.
 */
export const diagnosticCommands: readonly CommandEntry[] = [
  family('module', 'admin noscript', '4.0.0', 'Lists modules. None can be loaded.', { list: [2, empty] }),
  family('latency', 'admin noscript loading stale', '2.8.13', 'The latency monitor, which is turned off.', {
    latest: [2, empty],
    history: [3, empty],
    histogram: [-2, replyWith((reply) => reply.map(0))],
    reset: [-2, zero],
  }),
];
