import type { StoryMutant } from './storyMutants.ts';

const sleep = { file: 'apps/hosting/sleep/sleepRules.ts', story: 'apps/hosting/sleep/sleepRules.test.ts' };
const rest = { file: 'apps/hosting/data/restRules.ts', story: 'apps/hosting/data/restRules.test.ts' };
const addresses = { file: 'apps/hosting/dns/addressRules.ts', story: 'apps/hosting/dns/addressRules.test.ts' };

/** Defects for the invariants of docs/internals/resources.md. */
export const resourceMutants: readonly StoryMutant[] = [
  {
    name: 'asleep while a peer still forwards',
    about: 'The instances stop when one peer holds its clients (SLEEP-1).',
    find: "hosts.every(({ appUse }) => appUse?.[app.name] === 'held')",
    replace: "hosts.some(({ appUse }) => appUse?.[app.name] === 'held')",
    ...sleep,
  },
  {
    name: 'asleep through a job',
    about: 'A job does not wake its application (SLEEP-2).',
    find: 'return isNear || !placed',
    replace: 'return !placed',
    ...sleep,
  },
  {
    name: 'failover of a sleeping database',
    about: 'The usual rules apply to stopped servers (SLEEP-3).',
    ...rest,
    file: 'apps/hosting/data/decisions.ts',
    find: 'if (set.sleep !== undefined) return wakeUp(set, spec, situation);',
    replace: '',
  },
  {
    name: 'asleep before the backup',
    about: 'A database stops with commits that are not saved (SLEEP-4).',
    find: ' || lacksBackup;',
    replace: ';',
    ...rest,
  },
  {
    name: 'a foreign address is removed',
    about: 'Each address that does not serve leaves the name (DNS-1).',
    find: 'removed: plan.withdrawn.filter(({ address }) => present.includes(address)),',
    replace: "removed: present.map((address) => ({ peer: '', address, reason: '' })),",
    ...addresses,
  },
  {
    name: 'the last address is removed',
    about: 'An update removes an address and sets none (DNS-2).',
    find: "if (kept.length === 0 && !(type === 'AAAA' && hasIpv4)) return undefined;",
    replace: '',
    ...addresses,
  },
  {
    name: 'DNS without a fence',
    about: 'An update does not wait for the fenced write (DNS-3).',
    file: 'peer/process/dns/managedNames.ts',
    find: 'if (!isDue || !(await mayUpdate()))',
    replace: 'if (!isDue)',
    story: 'peer/process/dns/managedNames.test.ts',
  },
];
