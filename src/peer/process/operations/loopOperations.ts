import { type Decision, type Question, textOfDecision } from '../../../autopilot/index.ts';
import type { Watch } from '../../../client/index.ts';
import type { DecisionReport } from '../../../httpApi/index.ts';
import { decisionsShown, decisionsShownMax } from '../limits.ts';
import { eventStream, jsonOr, type Operation, operation, type PeerServices, reply } from './operation.ts';
import { flag, limitParameter, optional, textOrEmpty } from './parameters.ts';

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
      'JSON: the actions of the [loops](../operate/loops.md) with their reasons, the newest first (type `DecisionReport`). `subject` selects a cell or a peer. `watch` streams them as server-sent events',
    async run({ loops }, { watch, ...query }) {
      if (watch) {
        const changes = await loops.watchDecisions();
        return changes.ok
          ? eventStream(streamOf(changes.value))
          : reply(`Cannot watch the decisions: ${changes.error}.`, 503);
      }
      const found = await loops.decisions(query);
      return found.ok
        ? Response.json(found.value.map(reportOf))
        : reply(`Cannot read the decisions: ${found.error}.`, 503);
    },
  }),
  operation({
    route: 'GET /loops',
    role: 'read',
    summary: 'JSON: the loops of this peer, and the names of the loops that are held',
    async run({ root, loops, apps, streams }) {
      const held = await loops.held();
      return Response.json({
        loops: [...(await root.request(root.loops.report, {})), ...(await apps.loops()), ...streams.loops],
        held,
      });
    },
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
    role: 'operate',
    input: { loop: optional('NAME') },
    summary: 'Stops one loop or all loops, on all peers',
    run: (peer, { loop }) => hold(peer, loop, true),
  }),
  operation({
    route: 'POST /resume',
    role: 'operate',
    input: { loop: optional('NAME') },
    summary: 'Lets them continue',
    run: (peer, { loop }) => hold(peer, loop, false),
  }),
];

async function hold({ root, loops }: PeerServices, loop: string | undefined, isHeld: boolean): Promise<Response> {
  const held = await loops.hold(loop, isHeld);
  if (!held.ok) return reply(`Nothing has changed: ${held.error}.`, 503);
  root.send(root.loops.refresh);
  return reply(held.value.length === 0 ? 'No loop is held.' : `Held on all peers: ${held.value.join(', ')}.`);
}

function reportOf(decision: Decision): DecisionReport {
  return { ...decision, text: textOfDecision(decision) };
}

/** Returns each change of a decision as a server-sent event. */
function streamOf(watch: Watch<string, Decision>): ReadableStream<Uint8Array> {
  const changes = watch[Symbol.asyncIterator]();
  const encoder = new TextEncoder();
  return new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(encoder.encode('retry: 1000\n\n')),
    async pull(controller) {
      for (;;) {
        const { done, value } = await changes.next();
        if (done) return controller.close();
        if (!value.ok) return controller.error(new Error(value.error.message));
        if (value.value.kind !== 'put') continue;
        return controller.enqueue(encoder.encode(`data: ${JSON.stringify(reportOf(value.value.value))}\n\n`));
      }
    },
    cancel: () => watch.close(),
  });
}
