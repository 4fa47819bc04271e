import { type GrowthOutcome, runGrowingApps } from '../../test/fixtures/rigs/growingApps.ts';
import { goal } from './deployedApps.mjs';

const seedCount = 200;

export const experiment = {
  title: 'The loop memory',

  run({ seed }: { readonly seed: number }) {
    const seeds = Array.from({ length: seedCount }, (_, i) => seed + i);
    const off = seeds.map((one) => runGrowingApps(one, false));
    const on = seeds.map((one) => runGrowingApps(one, true));

    const sum = (runs: GrowthOutcome[], name: keyof GrowthOutcome): number =>
      runs.reduce((all, run) => all + run[name], 0);
    const rowOf = (name: string, runs: GrowthOutcome[]) => {
      const withKills = runs.filter(({ kills }) => kills > 0).length;
      return [name, sum(runs, 'kills'), withKills, sum(runs, 'moves'), sum(runs, 'undone')];
    };

    const prevented = 1 - sum(on, 'kills') / sum(off, 'kills');
    const undone = sum(on, 'undone') / sum(on, 'moves');
    return {
      method: `The manager's own code places modelled applications for an hour on three to five machines of 1 to 8 GB, for each of ${seedCount} seeds. A third of the applications grow within 3 to 25 minutes, to at most 30% of the largest machine, and in the end all need 70% of the memory. A full machine kills its largest instance, which restarts with a pause. Without the loop, an instance that was killed five times is still placed elsewhere. A move is undone if the service returns to its source, or is not on its target in the end.`,
      columns: ['the loop is', 'kills', 'seeds with a kill', 'moves', 'undone'],
      rows: [rowOf('off', off), rowOf('on', on)],
      goals: [
        goal('share of the kills that the loop prevents', prevented, '≥ 0.9', prevented >= 0.9),
        goal('share of its moves that are undone', undone, '≤ 0.1', undone <= 0.1),
      ],
    };
  },
};
