import { appNamePattern } from '../../../apps/hosting/document/index.ts';
import { commandsBytesMax, historyMinutesMax } from '../../../management/httpApi/index.ts';
import type { ConsoleService } from '../console/index.ts';
import {
  flag,
  keyParameter,
  limitParameter,
  loginReportOf,
  type Operation,
  operation,
  optional,
  type PeerServices,
  reply,
} from '../http/index.ts';

const services = new WeakMap<PeerServices, Promise<ConsoleService>>();

export const consoleOperations: readonly Operation[] = [
  operation({
    route: 'GET /whoami',
    role: 'read',
    summary: 'JSON: the user of the request and its rights (type `LoginReport`)',
    run: (_peer, _input, context) => Response.json(loginReportOf(context)),
  }),
  operation({
    route: 'GET /overview',
    role: 'read',
    input: { watch: flag },
    summary:
      'JSON: the health of the system, the causes of its problems, and the load of each peer (type `OverviewReport`). `watch` streams it as server-sent events',
    run: async (peer, { watch }) => (await serviceOf(peer)).overview(watch),
  }),
  operation({
    route: 'GET /history',
    role: 'read',
    input: {
      minutes: limitParameter(60, historyMinutesMax),
      ago: limitParameter(0, historyMinutesMax, 0),
      app: optional('NAME'),
      peer: optional('PEER'),
    },
    summary:
      'JSON: the [metrics](../operate/monitor.md#history) of this peer or another one in the minutes that end `ago` minutes before now, or those of an application on that peer (type `HistoryReport`)',
    run: async (peer, query) =>
      query.app === undefined || appNamePattern.test(query.app)
        ? (await serviceOf(peer)).history(query)
        : invalidName(),
  }),
  operation({
    route: 'GET /surges',
    role: 'read',
    summary: 'JSON: sudden rises of the traffic at this peer (type `SurgeReport`)',
    run: ({ monitor }) => Response.json(monitor.surgeDetector.surges),
  }),
  operation({
    route: 'GET /prefixes',
    role: 'read',
    keys: 'prefix',
    input: { prefix: keyParameter('PREFIX') },
    summary: 'JSON: the prefixes of keys that continue this one up to the next `:` or `/` (type `PrefixesReport`)',
    run: async (peer, { prefix }) => (await serviceOf(peer)).prefixes(prefix),
  }),
  operation({
    route: 'POST /commands',
    role: 'read',
    // The Redis port checks and audits each command.
    isUnaudited: true,
    keepsStatus: true,
    mayEndLogin: true,
    bodyBytesMax: commandsBytesMax,
    summary:
      'Runs the Redis commands with which the console edits keys and users, with the permissions of the user. The body is JSON such as `[["GET", "a"]]`, with one character for each byte. JSON: their replies (type `CommandReply`). If those exceed 2 MiB, strings are cut after 2 KiB',
    run: async (peer, _, context) => (await serviceOf(peer)).commands(context),
  }),
  operation({
    route: 'GET /apps/:name/tail',
    role: 'operate',
    input: { part: optional('NAME'), grep: optional('TEXT') },
    summary:
      'The log of an application on all peers as server-sent events, each with the new `lines` and their `total` so far. `part` selects a service, a job or an instance, and `grep` the lines with a text',
    async run(peer, { part, grep }, { req }) {
      const app = req.param('name')!;
      return appNamePattern.test(app) ? (await serviceOf(peer)).tail(app, part, grep) : invalidName();
    },
  }),
  operation({
    route: 'GET /backup-file',
    action: 'download a backup of the whole system',
    role: 'operate',
    keys: 'all',
    isAuditedRead: true,
    summary: 'A [backup](../operate/backup.md) of the whole system, as `selfman backup` writes it',
    run: async (peer, _, context) => (await serviceOf(peer)).backup(context),
  }),
];

/** A peer loads this code when its console is first opened. */
function serviceOf(peer: PeerServices): Promise<ConsoleService> {
  const service =
    services.get(peer) ?? import('../console/index.ts').then(({ ConsoleService }) => new ConsoleService(peer));
  services.set(peer, service);
  return service;
}

function invalidName(): Response {
  return reply('Invalid name of an application. Use small letters, digits and dashes, a letter first.', 400);
}
