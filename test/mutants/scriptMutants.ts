import type { Mutant } from './mutants.ts';

const seeds = { scenario: 'scripts', firstSeed: 1, seeds: 20 };

/** Few seeds catch it, because a checkpoint or a snapshot usually removes the trial first. */
const keptTrial = {
  about: 'The writes of an entry that another leader has replaced stay in its state (SCRIPT-9).',
  file: 'store/state/scripts/keptTrials.ts',
  find: 'kept.timeMs < timeMs)) this.revert();',
  replace: 'kept.timeMs < timeMs)) this.clear();',
  seeds: 150,
};

export const scriptMutants: readonly Mutant[] = [
  {
    name: 'the trial of a leader leaves a trace',
    about: 'The leader gives other versions to later writes than its followers do (SCRIPT-2).',
    file: 'store/state/stateData.ts',
    find: '= version;\n    this.#expiries.added',
    replace: '= Math.max(version, this.version);\n    this.#expiries.added',
    ...seeds,
  },
  {
    name: 'a script over several cells without checks',
    about: 'It commits although a key has changed since it was fetched (SCRIPT-3).',
    file: 'store/state/scripts/remoteRun.ts',
    find: 'work: { checks, ranges: [], commands }',
    replace: 'work: { checks: checks.slice(0, 1), ranges: [], commands }',
    ...seeds,
  },
  {
    name: 'an aborted script keeps its writes',
    about: 'A script that is answered with the error of a limit has changed keys (SCRIPT-5).',
    file: 'store/state/scripts/scriptTrial.ts',
    find: 'this.isAborted = end.isAborted;',
    replace: 'this.isAborted = false;',
    ...seeds,
  },
  { ...keptTrial, name: 'a deposed leader keeps its trial', scenario: 'scripts', firstSeed: 30 },
  { ...keptTrial, name: 'a deposed leader keeps its trial beside pipelines', scenario: 'pipelines', firstSeed: 7 },
];
