/** Checks who ends the stops of applications. */
import { type App, operatorStop, stopsOf } from '../../../apps/hosting/index.ts';
import { appNames, previewName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { watchRecord } from './recordChanges.ts';
import type { StartCommands } from './startCommands.ts';

export function checkStops(world: HostingWorld, starts: StartCommands): void {
  for (const name of appNames) checkStopsOf(name, world, starts);
}

function checkStopsOf(name: string, world: HostingWorld, starts: StartCommands): void {
  const { log } = world;
  const hasWorkflow = (): boolean => world.workflows().some(({ app, step }) => app === name && !step.hasNoClaim);
  let hadWorkflow = false;

  const mayEnd = (owner: string): boolean =>
    owner === operatorStop
      ? starts.has('start') || starts.has('deploy')
      : !hasWorkflow() && (hadWorkflow || starts.has('start'));

  const onChange = (before: App | undefined, after: App | undefined): void => {
    if (textOf(after) !== textOf(before)) log.note('store', name, textOf(after));
    if (after === undefined) world.stage.remove(name);
    if (after === undefined && name !== previewName) log.violate(`OPS-11: ${name} was removed`);
    if (before === undefined || after === undefined) return;

    const left = stopsOf(after).map(({ owner }) => owner);
    if (stopsOf(before).some(({ owner }) => !left.includes(owner) && !mayEnd(owner)))
      log.violate(`OPS-5: a stop of ${name} was ended by neither its owner nor a command that may end it`);

    if (before.awaitsData && after.releases.length > 0 && !after.isStopped && !mayEnd('the copy'))
      log.violate(`OPS-10: ${name} was started before its data was copied`);
  };

  watchRecord(world, () => world.app(name), onChange);
  world.records.watch(() => {
    hadWorkflow = hasWorkflow();
  });
}

function textOf(app: App | undefined): string {
  const { live, rollout, paused, ahead } = app ?? {};
  const guard = { stage: rollout?.guard?.stage, obstacle: rollout?.guard?.obstacle };
  const stops = app?.isStopped ? stopsOf(app).map(({ owner }) => owner) : undefined;

  return JSON.stringify({
    live,
    to: rollout?.to,
    phase: rollout?.phase,
    ...guard,
    ahead,
    stops,
    paused,
    sleep: app?.sleep?.phase,
  });
}
