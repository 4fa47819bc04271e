import { dataIn, isCurrent, isOfProcess, nameOfData, type SystemSnapshot } from './systemSnapshot.ts';

/** A fault of one peer that its version may have caused. */
export interface PeerProblem {
  /** The next version compares these with its own. */
  readonly id: string;
  readonly text: string;
}

const ownConditions = ['not-serving', 'runner', 'ingress', 'commands', 'lost-writes', 'disk-hanging', 'link'];

/** The faults of other peers do not count, nor does a copy that catches up. */
export function* problemsOf(peer: string, system: Pick<SystemSnapshot, 'apps' | 'health'>): Iterable<PeerProblem> {
  for (const { id, kind, subject, cause } of system.health.conditions)
    if (ownConditions.includes(kind) && isOfProcess(subject, peer)) yield { id, text: cause.replace(/\.$/, '') };

  for (const data of dataIn(system)) {
    const id = serviceId(data.app, data.service);
    if (data.primary === peer && data.state === 'unavailable')
      yield { id, text: `${nameOfData(data)} is unavailable: ${data.problem}` };

    const copy = data.copies.find((one) => one.peer === peer);
    if (copy && !isCurrent(data, copy) && copy.state !== 'behind' && copy.state !== 'copying')
      yield { id, text: `its copy of ${nameOfData(data)} does not run` };
  }

  for (const { name, release, instances } of system.apps)
    for (const one of instances)
      if (one.peer === peer && one.release === release && one.state === 'failing')
        yield { id: serviceId(name, one.service), text: `${name}.${one.service} fails there: ${one.problem}` };
}

/** Returns the ids of the problems that a peer would get by taking over services which already fail. */
export function troubledServices({ apps }: Pick<SystemSnapshot, 'apps'>): readonly string[] {
  return apps.flatMap(({ name, instances }) =>
    instances.filter(({ problem }) => problem !== '').map(({ service }) => serviceId(name, service)),
  );
}

function serviceId(app: string, service: string): string {
  return `service/${app}.${service}`;
}
