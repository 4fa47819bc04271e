import type { Mutant } from './mutants.ts';

const seeds = { scenario: 'volume', firstSeed: 1, seeds: 100 };

/** Defects for the invariants of docs/internals/volumes.md. */
export const volumeMutants: readonly Mutant[] = [
  {
    name: 'a volume accepts links of any term',
    about: 'A former primary writes to its successor, and goes on flushing (VOL-2).',
    file: 'volume/volumeCopy.ts',
    find: 'if (term !== record.term) return link.close();',
    replace: '',
    ...seeds,
  },
  {
    name: 'a volume keeps the link of the last term',
    about: 'A former primary still gets replies from its standby (VOL-2).',
    file: 'volume/volumeCopy.ts',
    find: 'this.#follower?.close();\n    this.#primary = undefined;',
    replace: 'this.#primary = undefined;',
    ...seeds,
  },
  {
    name: 'a flush waits only for the primary',
    about: 'It returns before the named standby has its writes (VOL-1).',
    file: 'volume/primary.ts',
    find: ', ...required.map((peer) => this.#flushedOn(peer))',
    replace: '',
    ...seeds,
  },
  {
    name: 'a standby replies before its sync',
    about: 'A flush returns while its writes are in the cache of the standby (VOL-1).',
    file: 'volume/follower.ts',
    find: '        image.sync();\n',
    replace: '',
    ...seeds,
  },
  {
    name: 'a half-repaired copy takes over',
    about: 'A mix of two states is mounted (VOL-4).',
    file: 'volume/localImage.ts',
    find: 'this.#undoRepair();',
    replace: 'this.sync();',
    ...seeds,
  },
  {
    name: 'a copy counts during its repair',
    about: 'A flush returns although the named standby lacks earlier writes (VOL-4).',
    file: 'volume/remoteCopy.ts',
    find: "if (this.#phase.kind !== 'whole') return;",
    replace: '',
    ...seeds,
  },
  {
    name: 'a region changes before it is marked',
    about: 'After a power loss a repair skips a region that differs (VOL-3).',
    file: 'volume/localImage.ts',
    find: 'if (stamped.length > 0) this.sync();',
    replace: '',
    ...seeds,
  },
  {
    name: 'a repair undoes later writes',
    about: 'An extent is sent as it was at its comparison (VOL-3).',
    file: 'volume/repair.ts',
    find: 'for (const change of later.splice(0)) applyTo(own, start, change);',
    replace: '',
    ...seeds,
  },
  {
    name: 'a volume opens before its first flush',
    about: 'A file system finds writes that a failover then loses (VOL-5).',
    file: 'volume/volumeCopy.ts',
    find: 'primary.flush(() => done(primary));',
    replace: 'done(primary);',
    ...seeds,
  },
];
