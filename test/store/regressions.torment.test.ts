import { expect, test } from 'vitest';
import { runSeed } from '../../src/simulator/run.ts';
import { type Scenario, scenarios } from '../../src/simulator/scenario.ts';

/**
 * Seeds of the store that once showed a bug, and what the bug was. After a change of the simulator a seed gives a
 * different run.
 */
const regressions = [
  [
    'failpoints',
    871362003,
    'a watch client that began before the system had a cell for its own records was expected to know them',
  ],
  [
    'eventual',
    519,
    'a write did not reach the cell that holds its key, because a cell that had merged into that one had not held it',
  ],
  [
    'mixture',
    9700580,
    'a watch of changes in two cells, waiting at one of them, missed those of the other when the cells merged',
  ],
  ['tv', 352432002, 'a viewer whose neighbours sent no announcements fetched each one later than the last'],
  ['disk', 803, 'a state that proved to be damaged while the log of its ballot was being synced became a checkpoint'],
  ['disk', 3000, 'damage before the trim mark of the journal counted as damage at every start'],
  ['members', 910002, 'two new members had removed their replicas, and only a leader could have invited them again'],
  ['members', 392280095, 'a member that left made the cell smaller while a peer that could take its place was down'],
  ['members', 20000515, 'a session was opened twice, and the opening that failed dropped the writes of the other'],
  ['members', 409673083, 'a peer that died between its goodbye and its end came back, and was never ended'],
  [
    'transfers',
    402431078,
    'a record of learned entries from before the checkpoint took votes away when it was replayed',
  ],
  ['restart-all', 410819091, 'a snapshot that began twice made a member forget where its journal begins, and its vote'],
  ['apps', 1, 'a store without a majority refused at once, a peer asked it again at once, and time stood still'],
  ['gateway', 20000005, 'answers to the reads of a peer reached its next generation at the same address'],
  ['cells', 800004, 'a replica that was to be removed cleared snapshot data of the cell that it had merged into'],
  [
    'cells',
    5015,
    'after a merge and a power failure of all peers, the cell that was asked for an outcome was not known any more',
  ],
  [
    'mixture',
    4000603,
    'a replica of a sealed cell crossed the border of a later split, and blocked the snapshot that a leader needed',
  ],
  [
    'mixture',
    5011745,
    'the result of a split in a damaged state counted as a violation, although the member had discarded it',
  ],
  [
    'mixture',
    5010384,
    'a replica of a sealed cell blocked the invitation to the merged cell, which had no leader without that member',
  ],
  [
    'mixture',
    6100152,
    'an unneeded replica was removed while its snapshot waited for a full disk, and the new replica was empty',
  ],
  [
    'mixture',
    6117982,
    'a peer with a replica that had merged into another cell refused a snapshot of that cell from an earlier epoch',
  ],
  [
    'mixture',
    6000126,
    'a candidate gave up because of a snapshot that it did not need, and all others kept waiting for it to lead',
  ],
  [
    'mixture',
    70007950,
    'a leader that had been cut off was told that more entries are chosen than it ever proposed, and failed with a bug',
  ],
  ['mixture', 3000432, 'leases that ended together were reported in a different order by restarted members'],
  [
    'mixture',
    5011220,
    'a late question cancelled an operation that a cell had forgotten, while the merged cell knew it as committed',
  ],
  [
    'mixture',
    9006656,
    'a request for changes waited at a damaged state, and the older state in its place reported known changes again',
  ],
  ['mixture', 9014819, 'a peer that had said goodbye learned of its removal, and objected'],
  [
    'mixture',
    9017177,
    'both acknowledgements for a new leader were lost, and members that knew its log as chosen sent no others',
  ],
  [
    'mixture',
    9111134,
    'two members took back replicas of cells that had merged into another one, and these kept out the merged cell',
  ],
  [
    'mixture',
    30687985,
    'a leader with a damaged row that was never read offered its snapshot forever, and no peer could become a member',
  ],
  [
    'long mixture',
    700055,
    'a cell that was about to be removed was asked for an outcome again and again, and time stood still',
  ],
  ['failpoints', 859687004, 'the loops of a peer that the others call dead look on until it ends'],
  [
    'members',
    990000014,
    'a leader that came back gave the cell to a learner that another leader had sent away meanwhile, and that had no copy any more',
  ],
  ['scripts', 201336, 'a leader that did not know the feature level yet refused SELECT in a script'],
  ['pipelines', 620064, 'the copy of a merged cell kept out a later cell that began at the same key'],
] as const;

/** The mixture as it was when its first seeds were recorded: longer, and with half as many faults per second. */
function longMixture(): Scenario {
  const { afterMs, memberDeadMs, ...scenario } = scenarios.find(({ name }) => name === 'mixture')!;
  const nemesis = { ...scenario.nemesis, pauseMs: 1_500 };
  return { ...scenario, name: 'long mixture', nemesis, chaosMs: 15_000 };
}

test.each(regressions)('%s %i holds: %s', (name, seed) => {
  const scenario = [...scenarios, longMixture()].find((one) => one.name === name);
  expect(runSeed(scenario!, seed).violations).toEqual([]);
});
