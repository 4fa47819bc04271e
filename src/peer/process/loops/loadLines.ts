import { nameOfPeer } from '../../../foundation/membership/index.ts';
import { minutesIn } from '../../../management/autopilot/index.ts';
import type { LoadReport } from '../../../management/httpApi/index.ts';

/** Where the cells of a minute begin in its line. In texts of JSON each quote has a backslash before it. */
const cells = ',"cells":[';

/**
 * The loads in a record of minutes. Most of a line is about cells, and that part is not parsed: with hundreds of cells
 * it would keep the peer busy for a tenth of a second.
 */
export function loadsIn(lines: string): readonly LoadReport[] {
  const heads = lines
    .split('\n')
    .flatMap((line) => (line.includes(cells) ? `${line.slice(0, line.indexOf(cells))}}` : []));
  return minutesIn(heads.join('\n')).map(({ atMs, peer, load }) => {
    const { fast: core, diskUsed: disk, copies, leads } = load;
    return { atMs, peer: nameOfPeer(peer), core, disk, copies, leads };
  });
}
