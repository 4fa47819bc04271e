import { median } from '../../store/lab.mjs';

/** The medians of a figure, and of its ratio and its difference within a round. */
export interface Pair {
  readonly baseline: number;
  readonly own: number;
  readonly ratio: number;
  readonly excess: number;
}

type Measure = () => Promise<number>;

/** Measures both in alternating order, after one round that does not count. */
export async function inPairs(rounds: number, ofBaseline: Measure, ofOwn: Measure): Promise<Pair> {
  const results: { baseline: number; own: number }[] = [];

  for (let round = 0; round <= rounds; round++) {
    const early = round % 2 === 0 ? await ofBaseline() : undefined;
    const own = await ofOwn();
    const baseline = early ?? (await ofBaseline());

    if (round > 0) results.push({ baseline, own });
  }

  return {
    baseline: median(results.map(({ baseline }) => baseline)),
    own: median(results.map(({ own }) => own)),
    ratio: median(results.map(({ baseline, own }) => own / baseline)),
    excess: median(results.map(({ baseline, own }) => own - baseline)),
  };
}
