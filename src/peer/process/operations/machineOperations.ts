import { isOpenRequest, type MaintenanceReport } from '../../../management/httpApi/index.ts';
import { withFailedRequest } from '../../maintenance/index.ts';
import { checksumsBytesMax, isMirror, officialMirror } from '../../server/index.ts';
import { policyMsMax } from '../core/limits.ts';
import { checked, flag, jsonOr, type Operation, operation, reply, requesterOf } from '../http/index.ts';

export const machineOperations: readonly Operation[] = [
  operation({
    route: 'GET /machine',
    role: 'read',
    isForwardable: true,
    summary:
      'JSON: the software of the machine of this peer, and its [updates](../operate/patches.md) (type `MachineStatus`)',
    run: ({ machine }) => Response.json(machine.status),
  }),
  operation({
    route: 'POST /machine/check',
    action: 'run the self-test of the peer[ {at}]',
    role: 'operate',
    needsDeployKey: true,
    isForwardable: true,
    keepsStatus: true,
    summary:
      'Runs the [self-test](../operate/machines.md#check-the-machines) of this peer. JSON: a list of the type `SelfTestResult`',
    run: async ({ machine }, _, { req }) => jsonOr('The peer was not tested', await machine.check(req.raw.signal), 409),
  }),
  operation({
    route: 'GET /maintenance',
    role: 'read',
    summary: 'JSON: the machine that is being patched, and the last round of an operator (type `MaintenanceReport`)',
    async run({ machine }) {
      const found = await machine.admin.read();

      return found.ok ? Response.json(withoutSources(found.value)) : jsonOr('The maintenance cannot be read', found);
    },
  }),
  operation({
    route: 'POST /maintenance',
    action: 'update all machines',
    // The checksums of a Node choose code that runs as root.
    role: 'admin',
    keys: 'all',
    needsDeployKey: true,
    input: { 'allow-downtime': flag, 'node-mirror': checked('URL', (url) => (isMirror(url) ? url : undefined)) },
    bodyBytesMax: checksumsBytesMax,
    summary:
      'Updates all machines in turn now. A body is the `SHASUMS256.txt` of the Node that they get. JSON: type `MaintenanceReport`',
    async run({ machine, policy }, { 'allow-downtime': isAllowed, 'node-mirror': mirror = officialMirror }, { req }) {
      const checksums = await req.text();
      const found = await policy.read(policyMsMax);
      if (!found.ok) return jsonOr('Nothing was changed', found);

      const begun = await machine.admin.request({
        allowsDowntime: isAllowed || found.value?.values.maintenanceDowntime === 'allow',
        node: checksums === '' ? undefined : { mirror, checksums },
      });
      return begun.ok ? Response.json(withoutSources(begun.value)) : jsonOr('Nothing was changed', begun, 409);
    },
  }),
  operation({
    route: 'DELETE /maintenance',
    action: 'end the update of the machines',
    role: 'operate',
    keys: 'all',
    needsDeployKey: true,
    summary: 'Ends that round. A machine that has begun to install finishes its turn',
    async run({ machine }, _, context) {
      const found = await machine.admin.read();
      if (found.ok && !isOpenRequest(found.value.request))
        return reply('No round of machine update is under way. To pause the loop, run: selfman hold maintenance', 409);

      const changed = await machine.admin.change((record) =>
        withFailedRequest(record, `${requesterOf(context)} has cancelled it`),
      );
      if (!changed.ok) return jsonOr('The round may go on', changed);

      return reply('The round is cancelled. A machine that has begun to install finishes its turn.');
    },
  }),
];

/** The URL of a mirror may have a password. */
function withoutSources({ turn, request, ...rest }: MaintenanceReport): MaintenanceReport {
  return {
    ...rest,
    turn: turn && { ...turn, node: turn.node && { ...turn.node, url: new URL(turn.node.url).host } },
    request: request && { ...request, node: undefined },
  };
}
