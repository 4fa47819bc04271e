import type { PublicPort } from './container.ts';

/** Consecutive public ports that lead to consecutive ones. */
export interface PortRange extends PublicPort {
  readonly count: number;
}

/** Joins neighbours, so that a range of a file takes one line of a message. */
export function rangesOf(ports: readonly PublicPort[]): readonly PortRange[] {
  const ranges: PortRange[] = [];

  for (const port of ports) {
    const last = ranges.at(-1);
    if (last !== undefined && follows(port, last)) ranges[ranges.length - 1] = { ...last, count: last.count + 1 };
    else ranges.push({ ...port, count: 1 });
  }

  return ranges;
}

function follows({ published, target, protocol }: PublicPort, range: PortRange): boolean {
  const nextTarget = range.target === undefined ? undefined : range.target + range.count;

  return protocol === range.protocol && published === range.published + range.count && target === nextTarget;
}

/** Returns `80` or `10000-10999`. */
export function textOfRange(first: number, count: number): string {
  return count === 1 ? String(first) : `${first}-${first + count - 1}`;
}

const onDemandRange = { countMin: 10, firstMin: 10_000 };

/** Whether a range is long and high. Servers of FTP and media open such ports only for a session. */
export function opensOnDemand(first: number, count: number): boolean {
  return count >= onDemandRange.countMin && first >= onDemandRange.firstMin;
}
