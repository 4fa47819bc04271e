import {
  isOlder,
  isUnderWay,
  type MaintenanceTurn,
  packageBytesMax,
  type UpgradeStatus,
  version,
} from '../../../management/httpApi/index.ts';
import { hashOf, inspectPackage } from '../../installer/index.ts';
import { textOfTurn, withFailure } from '../../maintenance/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { flag, jsonOr, type Operation, operation, type PeerServices, reply, requesterOf } from '../http/index.ts';
import { drainRequestMs, underWayText } from '../maintenance/index.ts';

const drainAccess = { role: 'operate', needsDeployKey: true, isForwardable: true } as const;
/** An upgrade runs new code as the user of each peer. */
const upgradeAccess = { role: 'admin', keys: 'all', needsDeployKey: true } as const;

export const maintenanceOperations: readonly Operation[] = [
  operation({
    ...drainAccess,
    route: 'POST /drain',
    action: 'drain the peer[ {at}]',
    summary:
      '[Drains](../operate/maintain.md#drain-a-peer) the peer: 200 when it can be switched off, 409 with the reason if not, 503 while it hands over: ask again',
    run: async (peer) => (await refusalOfDrain(peer)) ?? drain(peer),
  }),
  operation({
    route: 'GET /drain',
    role: 'read',
    isForwardable: true,
    summary: 'JSON: `isDrained`, and the `obstacle` that a drain waits for',
    run: ({ maintenance: { drain } }) => Response.json({ isDrained: drain.isDrained, obstacle: drain.progress }),
  }),
  operation({
    ...drainAccess,
    route: 'POST /drain/undo',
    action: 'end the drain of the peer[ {at}]',
    summary: 'Lets a drained peer accept work again',
    async run({ maintenance, machine, status }) {
      const upgrade = maintenance.currentUpgrade;
      if (upgrade !== undefined) return reply(`Nothing was changed: ${underWayText(upgrade)}.`, 409);

      const { name } = (await status.get()).self;
      const turn = await activeTurn(machine);
      if (turn?.peer === name) return reply(`Nothing was changed: ${textOfTurn(turn)}. See selfman machine list.`, 409);

      await maintenance.drain.undo();
      return reply(`Peer ${name} accepts work.`);
    },
  }),
  operation({
    route: 'GET /upgrade',
    role: 'read',
    summary:
      'JSON: the current or last [upgrade](../operate/maintain.md#upgrade), with its `phase`, `reason` and `peers`',
    async run({ maintenance: { upgrades, canUpgrade } }) {
      const found = await upgrades.read();
      if (!found.ok) return jsonOr('The upgrade cannot be read', found);

      return Response.json({ canUpgrade, upgrade: found.value ?? null } satisfies UpgradeStatus);
    },
  }),
  operation({
    ...upgradeAccess,
    route: 'PUT /upgrade/:hash',
    action: 'upgrade the system to the package {hash}',
    input: { fetch: flag, 'allow-downtime': flag, downgrade: flag },
    bodyBytesMax: packageBytesMax,
    summary: 'Begins an upgrade to the package in the body, whose SHA-256 is `HASH`',
    async run({ maintenance }, { fetch: mayFetch, 'allow-downtime': allowsDowntime, downgrade }, { req }) {
      const packed = new Uint8Array(await req.arrayBuffer());
      const hash = await hashOf(packed);
      if (hash !== req.param('hash')) return reply(`Nothing was changed: the file has another SHA-256, ${hash}.`, 400);

      const contents = await inspectPackage(packed);
      if (!contents.ok) return reply(`Nothing was changed: the file ${contents.error}.`, 400);
      if (isOlder(contents.value.version, version) && !downgrade)
        return reply(
          `Nothing was changed: ${contents.value.version} is older than ${version}. If you mean that, add --downgrade.`,
          409,
        );

      const begun = await maintenance.upgrades.begin({
        hash,
        version: contents.value.version,
        mayFetch,
        allowsDowntime,
      });
      if (begun.ok) maintenance.packages.add(hash, packed);
      return jsonOr('The upgrade has not begun', begun, 409);
    },
  }),
  operation({
    route: 'GET /upgrade/:hash',
    role: 'admin',
    summary: 'The package, for other peers',
    async run({ maintenance }, _, { req }) {
      const packed = await maintenance.packages.read(req.param('hash')!);
      if (packed === undefined) return reply('This peer does not have that package.', 404);

      return new Response(packed, { headers: { 'content-type': 'application/gzip' } });
    },
  }),
  operation({
    ...upgradeAccess,
    route: 'DELETE /upgrade',
    action: 'cancel the upgrade of the system',
    summary: 'Cancels the upgrade: all peers return to the old version',
    run: (peer, _, context) => cancel(peer, `${requesterOf(context)} has cancelled it`),
  }),
];

async function refusalOfDrain({
  maintenance,
  machine,
  status,
  isStarted,
}: PeerServices): Promise<Response | undefined> {
  const { name } = (await status.get()).self;
  const refusal = (reason: string): Response => reply(`Peer ${name} cannot be drained: ${reason}.`, 409);
  if (name.includes('/')) return refusal(`it is a thread of peer ${name.split('/')[0]}. Drain that one`);
  if (!isStarted()) return refusal('it is still starting');

  const turn = await activeTurn(machine);
  if (turn !== undefined) return refusal(`${textOfTurn(turn)}. See selfman machine list`);

  // An upgrade would restart the peer, and so undo the drain.
  const upgrade = await maintenance.upgrades.read();
  if (!upgrade.ok) return refusal(upgrade.error);
  return upgrade.value && isUnderWay(upgrade.value) ? refusal(underWayText(upgrade.value)) : undefined;
}

/** The loop would undo the drain of its own machine, and count on all others. */
async function activeTurn(machine: PeerServices['machine']): Promise<MaintenanceTurn | undefined> {
  const found = await machine.admin.read();
  const turn = found.ok ? found.value.turn : undefined;

  return turn?.phase === 'failed' || machine.state.maintenance?.stall !== undefined ? undefined : turn;
}

async function drain({ maintenance, status }: PeerServices): Promise<Response> {
  const { name } = (await status.get()).self;
  const outcome = await maintenance.drain.poll(drainRequestMs);

  if (outcome === undefined) return reply(`Peer ${name} still hands over its work.`, 503);
  if (outcome.kind === 'drained')
    return reply(`Peer ${name} is drained and can be switched off. The drain ends when the peer starts again.`);
  return reply(`Do not switch off peer ${name}: ${outcome.reason}.`, 409);
}

async function cancel({ maintenance: { upgrades } }: PeerServices, reason: string): Promise<Response> {
  const found = await upgrades.read();
  if (!found.ok) return jsonOr('Nothing was changed', found);
  if (found.value === undefined || !isUnderWay(found.value)) return reply('No upgrade is under way.', 409);

  const changed = await upgrades.change(found.value.id, (upgrade) => withFailure(upgrade, reason));
  if (changed === undefined) return reply(`The upgrade may go on: ${unreachable}.`, 503);
  return changed.phase === 'done' ? reply('The upgrade is already done.', 409) : Response.json(changed);
}
