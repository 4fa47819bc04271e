/**
 * The access lines that can receive 664 kb/s: bytes per second, and how many of 3,864 lines are of each kind. From the
 * OECD broadband portal (2011), by way of PeerfactSim.KOM (TU Darmstadt).
 */
const lines = [
  { up: 87_355, down: 1_202_843, weight: 1_601 },
  { up: 89_000, down: 236_111, weight: 47 },
  { up: 158_001, down: 1_856_966, weight: 758 },
  { up: 4_280_818, down: 8_165_793, weight: 258 },
];

export const linesNote =
  'Lines and NAT types are those of bench/tv/accessLines.mjs: OECD figures of 2011, without the slowest 31% of the lines, which cannot receive 664 kb/s. Links lose no packets.';

/** The shares of NAT types in percent, from the defaults of nat-traverser (SICS and KTH), summed over port allocation. */
const nats = [
  { mapping: 'endpoint', filtering: 'port', weight: 57.1 },
  { mapping: 'endpoint', filtering: 'endpoint', weight: 21.4 },
  { mapping: 'endpoint', filtering: 'host', weight: 5 },
  { mapping: 'port', filtering: 'port', weight: 15 },
  { mapping: 'port', filtering: 'endpoint', weight: 1.3 },
  { mapping: 'host', filtering: 'port', weight: 0.2 },
];

function weighted(random, items) {
  let left = random.fraction() * items.reduce((sum, { weight }) => sum + weight, 0);
  for (const item of items) {
    left -= item.weight;
    if (left < 0) return item;
  }
  return items.at(-1);
}

/** Adds a viewer alone behind a NAT, on a random line, unless that receives less than `downMin` bytes a second. */
export function joinAtHome(audience, downMin = 0) {
  const { random } = audience.universe;
  const line = weighted(random, lines);
  const nat = { ...weighted(random, nats), allocation: 'random' };

  return line.down < downMin ? undefined : audience.join(audience.addSite(line, nat));
}
