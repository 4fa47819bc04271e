import { findNodes, setAttributes } from '../../../sdk/appSdk/core/index.ts';
import type { LeaveOutcome } from '../core/leaveOutcome.ts';
import {
  flag,
  type Operation,
  operation,
  optional,
  pageFile,
  pagePaths,
  reply,
  required,
  tokenOf,
  usableKeys,
} from '../http/index.ts';
import { reasonNotReady, withoutHidden, withPeersOnly, withUsableKeys } from '../status/index.ts';

const leaveReplies: Readonly<Record<LeaveOutcome, [text: string, status: number]>> = {
  left: ['The peer has left. You can delete its folder.', 200],
  'not yet': [
    'The peer is still moving its data to other peers. Run this again later; selfman status shows the progress.',
    503,
  ],
  alone: ['There is no other peer to take over the data. Start another peer first, or stop this one instead.', 409],
  'only copy': [
    'This peer has the only current copy of a database or a folder. Wait until selfman apps data shows another one, or delete that data.',
    409,
  ],
};

export const peerOperations: readonly Operation[] = [
  ...pagePaths.map((path) =>
    operation({
      route: `GET /${path.slice(1)}`,
      role: 'read',
      summary: path === '/' ? 'The [console](../operate/console.md)' : '',
      run: () => pageFile(path),
    }),
  ),
  operation({
    route: 'GET /health',
    role: 'open',
    summary: 'Liveness: 200 while the process responds',
    run: () => reply('alive'),
  }),
  operation({
    route: 'GET /ready',
    role: 'open',
    summary: 'Readiness: 200 if clients may be sent to this peer, else 503 with the reason',
    async run({ status, isStarted, maintenance, apps }) {
      if (maintenance.drain.isDrained) return reply('not ready: it is drained', 503);

      const isStarting = !isStarted() || apps.runner?.isResuming;
      const reason = reasonNotReady(await status.get()) ?? (isStarting ? 'it is still starting' : undefined);
      return reason === undefined ? reply('ready') : reply(`not ready: ${reason}`, 503);
    },
  }),
  operation({
    route: 'GET /status',
    forTokens: 'filtered',
    isForwardable: true,
    role: 'read',
    input: { all: flag },
    summary:
      'JSON: peers, cells and repairs, as this peer sees them (type `StatusReport` of `selfman`). `all` adds peers that have been gone for an hour',
    async run({ status }, { all }, context) {
      const whole = await status.get();
      const report = tokenOf(context) ? withPeersOnly(whole) : withUsableKeys(whole, usableKeys(context));
      return Response.json(all ? report : withoutHidden(report));
    },
  }),
  operation({
    route: 'GET /metrics',
    isForwardable: true,
    role: 'read',
    summary: 'The same for Prometheus',
    async run({ status, apps, streams, data, monitor, health }) {
      // Most peers are never scraped, and save the memory of the library.
      const { metricsOf } = await import('../metrics/index.ts');
      const { type, text } = await metricsOf(
        withoutHidden(await status.get()),
        await apps.metrics(),
        await streams.counters(),
        await data.reports(),
        monitor.totals(),
        await health.report('recent'),
      );
      return new Response(text, { headers: { 'content-type': type } });
    },
  }),
  operation({
    route: 'GET /network',
    role: 'read',
    summary: 'JSON: the [path](../operate/network.md) and the round trip between each two peers, and blocked ports',
    run: async ({ network }) => Response.json(await network.report()),
  }),
  operation({
    route: 'GET /components',
    role: 'operate',
    keys: 'all',
    input: { path: optional('PATH') },
    summary:
      'JSON: the components that run in this peer, or the nodes that a path such as `//cells` or `//*[queued>0]` selects',
    run({ system }, { path }) {
      if (path === undefined) return Response.json(system.inventory());
      const found = findNodes(system, path);
      return found.ok ? Response.json(found.value) : reply(`${found.error}.`, 400);
    },
  }),
  operation({
    route: 'POST /components',
    action: 'set attributes of components',
    role: 'admin',
    input: { path: required('PATH', { mayBeEmpty: true }), value: required('VALUE', { mayBeEmpty: true }) },
    summary: 'Sets attributes of components',
    run({ system }, { path, value }) {
      const set = setAttributes(system, path, value);
      return set.ok ? Response.json({ set: set.value }) : reply(`${set.error}.`, 400);
    },
  }),
  operation({
    route: 'POST /leave',
    action: 'let a peer leave the system',
    role: 'operate',
    summary:
      '200 when the peer has left the system for good, 503 while it hands over, 409 if no other peer can take over',
    run: async (peer) => reply(...leaveReplies[await peer.leave()]),
  }),
];
