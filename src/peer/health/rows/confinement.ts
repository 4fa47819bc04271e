import { minuteMs } from '../limits.ts';
import { type Row, row } from '../row.ts';

export const confinementRows: readonly Row[] = [
  row({
    id: 'confinement/PEER',
    severity: 'warning',
    alert: { name: 'ConfinementMissing', afterMs: minuteMs },
    when: 'a root peer runs the processes of applications as root, or in a system with TLS [cannot close their ports](isolation.md#network); or a peer with a public ingress and no passwords cannot keep them from its administration',
    nextStep:
      'It needs root, `apt install bubblewrap nftables`, Linux 5.13 or later, and its folder on ext4, XFS or Btrfs. Restart the peer if the warning stays.',
    source: 'machine',
    *find({ peer, runner }) {
      if (runner?.confinementGap !== undefined) yield { name: peer, cause: `Peer ${peer} ${runner.confinementGap}` };
    },
  }),
  row({
    id: 'open-port/APP.NAME',
    severity: 'warning',
    alert: { name: 'InstancePortOpen', afterMs: minuteMs },
    when: 'an instance listens beyond loopback on a peer that cannot close its ports',
    nextStep: 'Let the program listen on the address in `HOST`, or run the peer as root, with nftables installed.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, instances } of apps) {
        const open = instances.filter(({ portWarning }) => portWarning !== undefined);
        const byService = new Map(open.map((instance) => [instance.service, instance]));

        for (const [name, { id, peer, portWarning }] of byService)
          yield { app, name, cause: `Instance ${id} of ${app} on ${peer} ${portWarning}` };
      }
    },
  }),
  row({
    id: 'local-ports/APP',
    severity: 'info',
    when: 'a process may reach all ports of its machine, by `local_ports: [all]` or because version 0.7.0 or an earlier one deployed it',
    nextStep: 'Name the ports that it needs in `local_ports`, if any, and deploy APP again.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, services } of apps) {
        const open = services.filter(({ localPorts }) => localPorts?.includes('all')).map(({ name }) => name);
        const exposed = 'the ports of the peer, other applications and the metadata of a cloud';

        if (open.length > 0) yield { app, cause: `The processes of ${app} (${open.join(', ')}) can reach ${exposed}` };
      }
    },
  }),
];
