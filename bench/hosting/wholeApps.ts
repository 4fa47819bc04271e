import { pause } from '../../test/fixtures/peers/processes.ts';
import type { Machine } from '../../test/fixtures/testBed/machine.ts';
import { requirePackages } from '../shared/packages.mjs';
import { goal } from './deployedApps.mjs';
import { cpuMsByKind, kinds } from './wholeApps/cpuUse.ts';
import { inPairs } from './wholeApps/pairs.ts';
import { install, loadMethod, type Program, pageMsAt, programs, putLoad } from './wholeApps/programs.ts';
import type { Stack } from './wholeApps/stack.ts';
import { System, type Version, versions, withPlainHost } from './wholeApps/system.ts';

const layouts = { one: { peers: 1, ratioMin: 0.85 }, three: { peers: 3, ratioMin: 0.7 } } as const;
type Layout = (typeof layouts)[keyof typeof layouts];

const roundTripMs = 2;
const excessMsMax = 5;

/** Sums the processor time of the loads on one stack. */
class Load {
  readonly #cpuMs = kinds.map(() => 0);
  readonly #stack: Stack;
  readonly #program: Program;
  #runs = 0;
  #requests = 0;

  constructor(stack: Stack, program: Program) {
    this.#stack = stack;
    this.#program = program;
  }

  get cpuMsPerRequest(): readonly number[] {
    return this.#cpuMs.map((ms) => ms / this.#requests);
  }

  /** Each run goes to the next machine. */
  readonly run = async (): Promise<number> => {
    const { machines } = this.#stack;
    const before = cpuMsByKind();
    const { rate, count } = await putLoad(machines[this.#runs++ % machines.length]!, this.#program);

    // Its last requests would take time from the next run.
    await pause(500);
    const after = cpuMsByKind();

    for (const [i, kind] of kinds.entries()) this.#cpuMs[i]! += after[kind] - before[kind];
    this.#requests += count;
    return rate;
  };
}

class Report {
  readonly rows: (string | number)[][] = [];
  readonly goals: unknown[] = [];
  readonly #baseline: Stack;
  readonly #rounds: number;

  constructor(baseline: Stack, rounds: number) {
    this.#baseline = baseline;
    this.#rounds = rounds;
  }

  async add(system: System, version: Version, { peers, ratioMin }: Layout): Promise<void> {
    const name = ({ title }: Program): string => `${title}, ${peers === 1 ? 'one peer' : 'three peers'}`;
    const addGoal = (...parts: Parameters<typeof goal>) => version === versions[0] && this.goals.push(goal(...parts));

    for (const program of programs) await install(system, program);

    for (const program of programs) {
      const loads = [new Load(this.#baseline, program), new Load(system, program)] as const;
      const rate = await inPairs(this.#rounds, loads[0].run, loads[1].run);
      const ms = await this.#slowestPageOf(system, program);

      this.rows.push([name(program), 'baseline', rate.baseline, '', ms.baseline, ...loads[0].cpuMsPerRequest]);
      this.rows.push(['', version, rate.own, rate.ratio, ms.baseline + ms.excess, ...loads[1].cpuMsPerRequest]);
      addGoal(`of the baseline's rate: ${name(program)}`, rate.ratio, `≥ ${ratioMin}`, rate.ratio >= ratioMin);
    }
    if (peers === 1) return;

    await system.bed.network.shapeAll({ delayMs: roundTripMs / 2 });
    for (const program of programs) {
      const { baseline, excess } = await this.#slowestPageOf(system, program);
      const label = `${name(program)} ${roundTripMs} ms apart`;

      this.rows.push([label, 'baseline', '', '', baseline], ['', version, '', '', baseline + excess]);
      addGoal(`ms longer than the baseline: ${label}`, excess, `≤ ${excessMsMax}`, excess <= excessMsMax);
    }
  }

  async #slowestPageOf({ machines }: System, program: Program) {
    const pageMs = (machine: Machine) => () => pageMsAt(machine, program);
    const pairs = [];
    for (const machine of machines)
      pairs.push(await inPairs(this.#rounds, pageMs(this.#baseline.machines[0]!), pageMs(machine)));

    return pairs.toSorted((a, b) => b.excess - a.excess)[0]!;
  }
}

export const experiment = {
  title: 'Whole applications beside plain containers',
  parts: Object.keys(layouts),

  async run({ part, isSmall }: { readonly part?: keyof typeof layouts; readonly isSmall: boolean }) {
    requirePackages(['wrk', 'caddy']);
    const rounds = isSmall ? 3 : 5;
    const reports: Report[] = [];

    // Writes make a program slower, so each system has a new baseline.
    for (const layout of part === undefined ? Object.values(layouts) : [layouts[part]])
      for (const version of isSmall ? [versions[0]] : versions)
        await withPlainHost(async (baseline) => {
          const report = new Report(baseline, rounds);
          reports.push(report);

          for (const program of programs) await install(baseline, program);
          await System.with(version, layout.peers, (system) => report.add(system, version, layout));
        });

    const columns = ['', '', 'requests/s', 'of the baseline', 'page, ms', ...kinds];
    return {
      method: `WordPress runs with MariaDB, and MediaWiki with PostgreSQL and uploads, all from Debian's packages. The baseline has the same images under plain \`runc\` on a bridge, with plain folders and Caddy. Three peers have three copies of all data, and share the cores and the disk of one computer. ${loadMethod} Medians of ${rounds} pairs in alternating order, during which the other side is idle. The load goes to each peer in turn, and the latency is that at the slowest. The last columns are ms of processor time for a request, over all peers.`,
      columns,
      rows: reports.flatMap(({ rows }) => rows.map((row) => columns.map((_, i) => row[i] ?? ''))),
      goals: reports.flatMap(({ goals }) => goals),
    };
  },
};
