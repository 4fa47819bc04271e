import { success } from '../../../foundation/base/index.ts';
import { parsePath } from '../../../foundation/component/index.ts';
import { type Decision, type Question, textOfDecision } from '../../../management/autopilot/index.ts';
import type { DecisionReport } from '../../../management/httpApi/index.ts';
import type { InspectionRequest } from '../../../sdk/appSdk/core/index.ts';
import { decisionsShown, decisionsShownMax, watchQuietMs } from '../core/limits.ts';
import {
  eventStream,
  flag,
  jsonOr,
  limitParameter,
  mayReadLogs,
  type Operation,
  operation,
  optional,
  type PeerServices,
  reply,
  required,
  textOrEmpty,
  valueEvents,
} from '../http/index.ts';
import { inspectApp } from '../loops/index.ts';

const actions = ['lead', 'move', 'split', 'merge'] as const satisfies readonly Question['kind'][];

export const loopOperations: readonly Operation[] = [
  operation({
    route: 'GET /decisions',
    role: 'read',
    keys: 'all',
    input: {
      limit: limitParameter(decisionsShown, decisionsShownMax),
      subject: optional('NAME'),
      loop: optional('NAME'),
      watch: flag,
    },
    summary:
      'JSON: the actions of the [loops](../operate/loops.md) with their reasons, the newest first (type `DecisionReport`). `subject` selects a cell, a peer, an application with its own loops, or `APP/LOOP`. `watch` streams them as server-sent events',
    async run({ loops, appLoops }, { watch, ...query }) {
      if (watch) {
        const changes = await loops.watchDecisions();
        return changes.ok
          ? eventStream(valueEvents(changes.value, reportOf, watchQuietMs))
          : reply(`Cannot watch the decisions: ${changes.error}.`, 503);
      }

      const found = await loops.decisions(query);
      if (!found.ok) return reply(`Cannot read the decisions: ${found.error}.`, 503);

      const reports = found.value.map(reportOf);
      const ofApp = query.loop?.includes('/') === false ? undefined : (query.loop ?? query.subject);
      const own = ofApp === undefined ? success([]) : await appLoops.decisions(ofApp, query.limit);
      if (!own.ok) return reply(`Cannot read the decisions: ${own.error}.`, 503);
      if (own.value.length === 0) return Response.json(reports);

      // A busy loop must not hide why its application was scaled or released.
      const shown = reports.slice(0, Math.max(query.limit - own.value.length, Math.floor(query.limit / 2)));
      return Response.json(
        [...own.value.slice(0, query.limit - shown.length), ...shown].sort((a, b) => b.atMs - a.atMs),
      );
    },
  }),
  operation({
    route: 'GET /loops',
    role: 'read',
    summary: 'JSON: the loops of this peer, and the names of the loops that are held',
    async run({ root, loops, apps, data, streams, machine, updateLoop }) {
      const held = await loops.held();
      return Response.json({
        loops: [
          ...(await root.request(root.loops.report, {})),
          ...(await apps.loops()),
          ...data.loops,
          ...streams.loops,
          ...machine.loops,
          ...(apps.runner === undefined ? [] : [updateLoop.report]),
        ],
        held,
      });
    },
  }),
  operation({
    route: 'GET /app-loops',
    role: 'read',
    keys: 'all',
    summary: 'JSON: the [loops of applications](../program/loops.md) (type `AppLoopReport`)',
    run: async ({ appLoops }, _input, context) => {
      const loops = await appLoops.list();
      if (!loops.ok || mayReadLogs(context)) return jsonOr('Cannot read the loops of applications', loops);

      return context.json(loops.value.map((loop) => ({ ...loop, problem: loop.problem && 'its code has failed' })));
    },
  }),
  operation({
    route: 'GET /apps/:name/components',
    role: 'operate',
    keys: 'all',
    input: { path: optional('PATH') },
    summary:
      'JSON: the loops and named components of an application, or the nodes that a path selects in them (type `AppNodesReport`)',
    run: (peer, { path = '/*' }, { req }) => inspect(peer, req.param('name')!, { path }),
  }),
  operation({
    route: 'POST /apps/:name/components',
    action: 'set attributes of components of {name}',
    role: 'operate',
    keys: 'all',
    input: { path: required('PATH'), value: required('VALUE', { mayBeEmpty: true }) },
    summary: 'Sets the attributes that the path selects in them',
    run: (peer, request, { req }) => inspect(peer, req.param('name')!, request),
  }),
  operation({
    route: 'GET /loads',
    role: 'read',
    input: { hours: optional('HOURS') },
    summary: 'JSON: the load of each peer in each minute of the last hours, at most 24',
    async run({ loops }, { hours = '1' }) {
      if (!(+hours > 0 && +hours <= 24)) return reply('Invalid hours. Use GET /loads?hours=HOURS with 1 to 24.', 400);
      return jsonOr('Cannot read the loads', await loops.loads(Date.now() - +hours * 3_600_000));
    },
  }),
  operation({
    route: 'GET /why-not',
    isForwardable: true,
    role: 'read',
    keys: 'all',
    input: { do: textOrEmpty('ACTION'), cell: textOrEmpty('CELL'), peer: optional('PEER') },
    summary: 'JSON: why the loops of this peer do not `split`, `merge`, `move` or `lead` the cell',
    async run({ root }, { do: action, cell, peer = '' }) {
      const kind = actions.find((one) => one === action);
      if (kind === undefined || cell === '')
        return reply(`Missing parameter. Use GET /why-not?do=ACTION&cell=CELL with ${actions.join(', ')}.`, 400);
      return Response.json({ lines: await root.request(root.loops.explain, { question: { kind, cell, peer } }) });
    },
  }),
  operation({
    route: 'POST /hold',
    action: 'hold loops[: {loop}]',
    role: 'operate',
    input: { loop: optional('NAME') },
    summary:
      'Stops one loop or all loops of the system, on all peers. `APP/LOOP` and `APP/*` name loops of an application',
    run: (peer, { loop }) => hold(peer, loop, true),
  }),
  operation({
    route: 'POST /resume',
    action: 'resume loops[: {loop}]',
    role: 'operate',
    input: { loop: optional('NAME') },
    summary: 'Lets them continue',
    run: (peer, { loop }) => hold(peer, loop, false),
  }),
  operation({
    route: 'POST /readmit',
    action: 'end the quarantine of the peer {peer}',
    role: 'operate',
    needsDeployKey: true,
    input: { peer: required('PEER') },
    summary: 'Ends the [quarantine](../operate/loops.md#quarantine) of a peer',
    async run({ root }, { peer }) {
      const outcome = await root.request(root.loops.readmit, { peer });
      if (outcome === 'unknown') return reply('The store did not answer. See selfman status, and try again.', 503);
      if (outcome === 'notQuarantined') return reply(`Peer ${peer} is not in quarantine. See selfman status.`, 409);

      return reply(`The quarantine of peer ${peer} has ended.`);
    },
  }),
];

async function hold(peer: PeerServices, loop: string | undefined, isHeld: boolean): Promise<Response> {
  if (loop?.includes('/')) return holdInApp(peer, loop, isHeld);
  const { root, loops } = peer;
  const { versions } = await root.state();
  const held = await loops.hold(loop, isHeld, versions.level);
  if (!held.ok) return reply(`Nothing has changed: ${held.error}.`, 503);
  root.send(root.loops.refresh);
  return reply(held.value.length === 0 ? 'No loop is held.' : `Held on all peers: ${held.value.join(', ')}.`);
}

async function holdInApp({ appLoops }: PeerServices, pattern: string, isHeld: boolean): Promise<Response> {
  const names = await appLoops.hold(pattern, isHeld);
  if (!names.ok) return reply(`Some loops may be unchanged: ${names.error}.`, 503);
  if (names.value.length === 0) return reply(`There is no loop ${pattern}. selfman loops shows them.`, 404);
  return reply(`${isHeld ? 'Held' : 'Resumed'}: ${names.value.join(', ')}.`);
}

async function inspect({ appStores }: PeerServices, app: string, request: InspectionRequest): Promise<Response> {
  const path = parsePath(request.path);
  if (!path.ok) return reply(`${path.error.text}.`, 400);
  const report = await inspectApp(appStores, app, request);
  if (!report.ok) return reply(`Cannot reach the instances: ${report.error}.`, 503);
  if (report.value !== undefined) return Response.json(report.value);
  return reply(`No instance of ${app} has called openApp. selfman apps shows the applications.`, 404);
}

function reportOf(decision: Decision): DecisionReport {
  return { ...decision, text: textOfDecision(decision) };
}
