import { Hosting } from '../../../apps/hosting/index.ts';
import { reservedFrom } from '../../../foundation/base/index.ts';
import { component } from '../../../foundation/component/index.ts';
import { featureLevel, Membership } from '../../../foundation/membership/index.ts';
import type { World } from '../../../foundation/world/index.ts';
import { Symptoms } from '../../../management/autopilot/index.ts';
import { version } from '../../../management/httpApi/index.ts';
import { PeerComponent, type PeerState } from '../../../peer/index.ts';
import { type CellHint, type CellReport, CellStatus } from '../../../store/cell/index.ts';
import { type Call, StorePort } from '../../../store/router/index.ts';
import { viewMs } from '../limits.ts';
import type { RunnerModel } from '../runner/runnerModel.ts';
import type { ConsensusModel } from '../store/consensusModel.ts';
import type { Caller, StoreModel } from '../store/storeModel.ts';

/** The models that all peers share. */
export interface Backend {
  readonly consensus: ConsensusModel;
  /** The cell of the system's own records, and that of the keys of users. */
  readonly records: StoreModel;
  readonly keys: StoreModel;
}

export interface ModelPeerInit {
  readonly world: World;
  readonly caller: Caller;
  readonly backend: Backend;
  readonly runner: RunnerModel;
}

/** A peer whose hosting is real, and whose store and membership are models. */
export const ModelPeer = component('peer', {
  provides: PeerComponent.provides,
  setup: (context, init: ModelPeerInit) => {
    const { world, caller, runner } = init;
    const inner = context.inner.provides;
    const models = context.create(LowerLayers, init).provides;
    const hosting = context.create(Hosting, {
      world,
      self: caller.node.name,
      runner,
      symptoms: new Symptoms(),
      storeAccess: runner.storeAccess,
      hasJoined: () => true,
      level: () => featureLevel,
    });

    context.connect(models.membership, hosting.requires.membership);
    context.connect(models.status, hosting.requires.status);
    context.connect(models.records, hosting.requires.records);
    context.connect(models.access, hosting.requires.access);

    context.connect(models.records, inner.records);
    context.connect(models.access, inner.access);
    context.connect(hosting.provides.apps, inner.apps);
    context.provides.lifecycle.on.report(({ reply }) => reply.tell(stateOf(init)));
  },
});

const LowerLayers = component('lower layers', {
  provides: { membership: Membership, status: CellStatus, records: StorePort, access: StorePort },
  setup: (context, init: ModelPeerInit) => {
    const { world, caller, backend } = init;
    const { membership, status, records, access } = context.provides;
    const callOf = (store: StoreModel) => (call: Call) => store.call(caller, call, (reply) => call.reply.tell(reply));

    records.on.call(callOf(backend.records));
    access.on.call(callOf(backend.keys));
    status.on.ask(({ reply }) => reply.tell([recordCellOf(init)]));

    let published: string | undefined;
    const tick = context.ref<void>(() => {
      const view = backend.consensus.viewOf(caller.node);
      const statuses = view.peers.map((peer) => peer.status).join();
      if (statuses !== published) membership.emit.view(view);

      published = statuses;
      world.timer.after(viewMs, tick);
    });
    context.onStart(() => tick.tell());
  },
});

/** It has only the fields that hosting reads. */
function recordCellOf({ backend, caller }: ModelPeerInit): CellReport {
  const role = backend.consensus.believesToLead(caller.node) ? 'leader' : 'follower';

  return { from: reservedFrom, role, level: featureLevel } as CellReport;
}

function stateOf(init: ModelPeerInit): PeerState {
  return {
    view: init.backend.consensus.viewOf(init.caller.node),
    replicas: [recordCellOf(init)],
    cells: [{ from: '', to: reservedFrom } as CellHint],
    versions: { level: featureLevel, of: () => ({ program: version, level: featureLevel }) },
    health: { of: () => undefined },
    absences: { sinceMs: () => undefined },
    withoutData: { has: () => false, leaveOut: (view) => view },
  };
}
