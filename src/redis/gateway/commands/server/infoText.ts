import { splitAddress } from '../../../../foundation/base/index.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type TopicKind, topicOf } from '../../pubsub/topics.ts';
import { redisVersion } from '../connectionCommands.ts';
import { lastSaveSeconds } from './persistenceCommands.ts';

type Facts = readonly (readonly [string, string | number])[];

const everySection = new Set(['all', 'everything']);
const replicationFacts: Facts = [
  ['role', 'master'],
  ['connected_slaves', 0],
  ['master_repl_offset', 0],
];
const sizeUnits = 'BKMGTP';

/** Whether INFO must count the keys. That needs a request to the store, so it is done only if the section is named. */
export function wantsKeyspace(sections: readonly string[]): boolean {
  return sections.some((section) => section === 'keyspace' || everySection.has(section));
}

/** The text of INFO: the requested sections, or all if none is named. */
export function infoText(
  commandContext: CommandContext,
  sections: readonly string[],
  keys: ReadonlyMap<number, number>,
  client: Client,
): string {
  const isWhole = sections.length === 0 || sections.some((name) => everySection.has(name) || name === 'default');
  const parts: string[] = [];
  for (const [title, facts] of sectionsOf(commandContext, keys, client)) {
    const isUsual = title !== 'Commandstats' || sections.some((name) => everySection.has(name));
    if (!(isWhole && isUsual) && !sections.includes(title.toLowerCase())) continue;
    const lines = facts.map(([name, value]) => `${name}:${value}\r\n`);
    parts.push(`# ${title}\r\n${lines.join('')}`);
  }
  return parts.join('\r\n');
}

function sectionsOf(
  commandContext: CommandContext,
  keys: ReadonlyMap<number, number>,
  { space }: Client,
): readonly (readonly [string, Facts])[] {
  const { figures, blockedClients, world } = commandContext;
  const uptimeSeconds = Math.floor(figures.uptimeMs(world.clock.monotonicMs()) / 1000);
  const { memory, cpu } = usageFacts(commandContext);
  return [
    ['Server', serverFacts(commandContext, uptimeSeconds)],
    [
      'Clients',
      [
        ['connected_clients', figures.clients],
        ['maxclients', commandContext.clientsMax],
        ['blocked_clients', blockedClients.count],
      ],
    ],
    [
      'Memory',
      [
        ...memory,
        ['number_of_cached_scripts', commandContext.scripts.scriptsOf(space).length],
        ...sizeFacts('maxmemory', commandContext.memoryLimit.bytesMax),
        ['maxmemory_policy', 'noeviction'],
      ],
    ],
    ['Persistence', persistenceFacts(commandContext)],
    ['Stats', statisticFacts(commandContext, space)],
    ['Replication', replicationFacts],
    ['CPU', cpu],
    ['Commandstats', commandFacts(figures)],
    [
      'Errorstats',
      [...figures.commandStatistics.errors].map(([code, count]) => [`errorstat_${code}`, `count=${count}`]),
    ],
    ['Cluster', [['cluster_enabled', 0]]],
    ['Selfman', ownFacts(commandContext)],
    // Keys with an expiry are not counted. But monitoring tools read the number of keys only from a line with all three
    // fields.
    [
      'Keyspace',
      [...keys].flatMap(([database, count]) =>
        count === 0 ? [] : [[`db${database}`, `keys=${count},expires=0,avg_ttl=0`] as const],
      ),
    ],
  ];
}

function persistenceFacts(context: CommandContext): Facts {
  return [
    ['loading', 0],
    ['aof_enabled', 1],
    ['aof_rewrite_in_progress', 0],
    ['rdb_changes_since_last_save', 0],
    ['rdb_bgsave_in_progress', 0],
    ['rdb_last_save_time', lastSaveSeconds(context)],
    ['rdb_last_bgsave_status', 'ok'],
  ];
}

/** A number of bytes, and the same for people: `1.50M`. */
function sizeFacts(name: string, bytes: number): Facts {
  const power = Math.floor(Math.log2(Math.max(1, bytes)) / 10);
  const human = (bytes / 1024 ** power).toFixed(power === 0 ? 0 : 2) + sizeUnits[power];
  return [
    [name, bytes],
    [`${name}_human`, human],
  ];
}

function statisticFacts({ figures, world, broker }: CommandContext, space: string): Facts {
  const topics = (kind: TopicKind): number => broker.subscriptions.topics.select(topicOf(kind, space, '*')).length;
  const { errors, hits, misses } = figures.commandStatistics;
  return [
    ['total_connections_received', figures.sinceReset('clientsEver')],
    ['total_commands_processed', figures.sinceReset('commands')],
    ['instantaneous_ops_per_sec', figures.commandRate.perSecond(world.clock.monotonicMs(), figures.commands)],
    ['total_net_input_bytes', figures.sinceReset('bytesIn')],
    ['total_net_output_bytes', figures.sinceReset('bytesOut')],
    ['rejected_connections', figures.sinceReset('clientsRefused')],
    ['total_error_replies', [...errors.values()].reduce((sum, count) => sum + count, 0)],
    ['keyspace_hits', hits],
    ['keyspace_misses', misses],
    ['evicted_keys', 0],
    ['pubsub_channels', topics('channel')],
    ['pubsub_patterns', topics('pattern')],
    ['pubsubshard_channels', topics('shard')],
  ];
}

function commandFacts({ commandStatistics }: CommandContext['figures']): Facts {
  return [...commandStatistics.commands].map(([name, { calls, rejected, failed, totalMs }]) => {
    const usec = Math.round(1000 * totalMs);
    const times = `usec=${usec},usec_per_call=${(usec / Math.max(1, calls)).toFixed(2)}`;
    return [`cmdstat_${name}`, `calls=${calls},${times},rejected_calls=${rejected},failed_calls=${failed}`];
  });
}

function usageFacts({ identity }: CommandContext): Record<'memory' | 'cpu', Facts> {
  const usage = identity.usage?.();
  if (usage === undefined) return { memory: [], cpu: [] };
  return {
    memory: [
      ...sizeFacts('used_memory', usage.heapBytes),
      ...sizeFacts('used_memory_rss', usage.residentBytes),
      ...sizeFacts('used_memory_peak', Math.max(usage.peakBytes, usage.heapBytes)),
      ...sizeFacts('total_system_memory', usage.machineBytes),
      ['mem_fragmentation_ratio', (usage.residentBytes / usage.heapBytes).toFixed(2)],
      // A script keeps no memory between its runs.
      ['used_memory_lua', 0],
    ],
    cpu: [
      ['used_cpu_sys', usage.systemSeconds.toFixed(6)],
      ['used_cpu_user', usage.userSeconds.toFixed(6)],
    ],
  };
}

function ownFacts({ identity, figures, peersAlive, systemId }: CommandContext): Facts {
  return [
    ['selfman_version', identity.version],
    ['selfman_system', systemId()],
    ['selfman_peer', identity.name],
    ['selfman_peers_alive', peersAlive()],
    ['selfman_commands_under_way', figures.inFlight],
    ['selfman_commands_refused_busy', figures.sinceReset('busy')],
    ['selfman_outcomes_unknown', figures.sinceReset('unknown')],
  ];
}

function serverFacts({ identity, world, runId }: CommandContext, uptimeSeconds: number): Facts {
  return [
    ['redis_version', redisVersion],
    ['redis_mode', 'standalone'],
    ['os', identity.platform],
    ['arch_bits', 64],
    ['process_id', identity.processId],
    ['run_id', runId],
    ['tcp_port', splitAddress(identity.address).port],
    ['server_time_usec', Math.floor(world.clock.wallMs() * 1000)],
    ['uptime_in_seconds', uptimeSeconds],
    ['uptime_in_days', Math.floor(uptimeSeconds / 86_400)],
  ];
}
