import { readdirSync } from 'node:fs';

/** The files of these tiers share their processes, so each tier is one test with one verdict. */
export const shortTiers = ['unit', 'slow'] as const;
/** A file of these tiers has the name `NAME.TIER.test.ts`, and a verdict of its own. */
export const longTiers = ['e2e', 'webrtc', 'mutants', 'torment'] as const;

export type Tier = (typeof shortTiers)[number] | (typeof longTiers)[number];

/** `test`: the name of a short tier, or the path of a file. Undefined for a file of a short tier. */
export function tierOf(test: string): Tier | undefined {
  return shortTiers.find((tier) => tier === test) ?? longTiers.find((tier) => test.endsWith(`.${tier}.test.ts`));
}

/** Returns the tests of the checkout in the current folder, tier by tier. */
export function allTests(): readonly string[] {
  const files = filesBelow('test').sort();

  return [...shortTiers, ...longTiers.flatMap((tier) => files.filter((file) => tierOf(file) === tier))];
}

function filesBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`) : `${folder}/${entry.name}`));
}
