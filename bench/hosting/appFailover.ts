import { until } from '../../test/fixtures/peers/processes.ts';
import { commandMsMax } from '../../test/fixtures/testBed/terminal.ts';
import { median } from '../store/lab.mjs';
import { goal } from './deployedApps.mjs';
import { holderOf } from './volumes/volumeApp.ts';
import { install, programs } from './wholeApps/programs.ts';
import { System, versions } from './wholeApps/system.ts';

const program = programs.find(({ title }) => title === 'MediaWiki')!;
const losses = { db: 'the database', web: 'the server and its volume' } as const;
const requestMsMax = 1_000;

/** Returns the seconds from the loss of the primary of a service until another machine serves the page. */
async function lose({ bed }: System, service: string): Promise<number> {
  await bed.first.selfman('status --wait', commandMsMax);
  await holderOf(bed);

  const { primary } = (await bed.first.data()).find((set) => set.service === service)!;
  const lost = bed.machine(primary);
  const survivor = bed.machines.find((one) => one !== lost)!;
  const beganMs = performance.now();
  await lost.powerOff();

  const serves = async (): Promise<true | undefined> => {
    const page = await survivor.request(program.app, program.page, undefined, requestMsMax).catch(() => undefined);
    return page?.includes(program.pageText) || undefined;
  };
  await until('the page', serves, commandMsMax);
  const seconds = (performance.now() - beganMs) / 1_000;

  await lost.powerOn();
  return seconds;
}

export const experiment = {
  title: 'The failover of a whole application',
  parts: [],

  async run({ isSmall }: { readonly isSmall: boolean }) {
    const rounds = isSmall ? 1 : 3;
    const rows: (string | number)[][] = [];
    const worstSeconds: number[] = [];

    for (const version of versions)
      await System.with(version, 3, async (system) => {
        await install(system, program);

        const medians: number[] = [];
        for (const [service, name] of Object.entries(losses)) {
          const outages: number[] = [];
          for (let round = 0; round < rounds; round++) outages.push(await lose(system, service));

          rows.push([version, name, Math.min(...outages), median(outages), Math.max(...outages)]);
          medians.push(median(outages));
        }
        worstSeconds.push(Math.max(...medians));
      });

    const ratio = worstSeconds[0]! / worstSeconds[1]!;
    return {
      method: `MediaWiki runs on three peers, with a managed PostgreSQL and a volume. The machine with the primary of each is switched off ${rounds} times. The time ends when another machine serves a page. This version runs both on one machine, so it loses both each time.`,
      columns: ['', 'the lost machine has', 'shortest, s', 'median', 'longest'],
      rows,
      goals: [goal(`of ${versions[1]}: the longer of the medians`, ratio, '≤ 1', ratio <= 1)],
    };
  },
};
