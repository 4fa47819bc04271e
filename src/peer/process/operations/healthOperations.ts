import { sendTestAlerts } from '../alerts/index.ts';
import { policyMsMax } from '../core/limits.ts';
import { type Operation, operation, reply } from '../http/index.ts';

export const healthOperations: readonly Operation[] = [
  operation({
    route: 'GET /conditions',
    isForwardable: true,
    role: 'read',
    summary: 'JSON: the health of the system, and its current [conditions](conditions.md) (type `HealthReport`)',
    run: async ({ health }) => Response.json(await health.report('current')),
  }),
  operation({
    route: 'GET /disk',
    isForwardable: true,
    role: 'operate',
    summary: 'JSON: what this peer [stores](../operate/disk.md), by kind and application (type `DiskReport`)',
    run: ({ disk }) =>
      disk.report().then(
        (report) => Response.json(report),
        ({ message }: Error) => reply(`The disk cannot be measured: ${message}.`, 503),
      ),
  }),
  operation({
    route: 'POST /alerts/test',
    action: 'send a test alert',
    role: 'operate',
    keys: 'all',
    keepsStatus: true,
    summary:
      'Sends a test from this peer to each [receiver](../operate/alerts.md). JSON: the results (type `AlertTestReport`). 409 if there is none',
    async run({ policy, status }) {
      const found = await policy.read(policyMsMax);
      if (!found.ok) return reply(`The policy is not available: ${found.error}. Try again later.`, 503);

      const { systemId, self } = await status.get();
      const results = await sendTestAlerts(found.value?.values ?? {}, { systemId, peer: self.name });
      if (results.length > 0) return Response.json(results);

      return reply('The policy has no receiver. Set one, such as alerts.slack: selfman policy lists them.', 409);
    },
  }),
];
