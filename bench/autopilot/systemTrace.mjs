import { pause } from '../shared/realSystem.mjs';

const pollMs = 200;
/** A change shows in the status of a peer within this time. */
const lagMs = 5_000;
const nameOf = (peer) => peer.split('#')[0];
const areSame = (one, other) => one.length === other.length && one.every((name) => other.includes(name));

/**
 * The actual changes to the cells of a system, as observed through its status. It has cells, peers and sizes; the loads
 * that decisions name are not in the status.
 */
export class SystemTrace {
  #samples = [];
  #isOver = false;
  #running;

  constructor(system) {
    this.#running = this.#follow(system);
  }

  async end() {
    this.#isOver = true;
    await this.#running;
  }

  /** The decisions that this trace does not confirm, as sentences. */
  differences(decisions) {
    return decisions.filter((decision) => !this.#confirms(decision)).map(({ text }) => text);
  }

  async #follow(system) {
    while (!this.#isOver) {
      const report = await system.ask('/status');
      if (report !== undefined) {
        const alive = report.peers.filter(({ status }) => status === 'alive').length;
        const cells = [...report.cells, report.reservedCell].filter((cell) => cell !== undefined);
        this.#samples.push({ atMs: Date.now(), alive, cells: new Map(cells.map((cell) => [cell.cell, cell])) });
      }
      await pause(pollMs);
    }
  }

  #confirms({ action, evidence, state, atMs, tookMs = 0 }) {
    if (state === 'advice' || state === 'failed' || state === 'begun') return true;
    const samples = this.#samples.filter((sample) => sample.atMs > atMs - lagMs && sample.atMs < atMs + tookMs + lagMs);
    const ofCell = samples.flatMap(({ cells }) => cells.get(action.cell) ?? []);
    const some = (isSo) => ofCell.some((before, i) => ofCell.slice(i + 1).some((after) => isSo(before, after)));
    const replaced = (added, removed) =>
      some(({ members }, after) => {
        const isBefore = removed.every((one) => members.includes(one)) && !added.some((one) => members.includes(one));
        const kept = members.filter((one) => !removed.includes(one));
        return isBefore && areSame(after.members, [...kept, ...added]);
      });
    switch (action.kind) {
      case 'lead':
        return some((before, after) => before.leader === nameOf(action.from) && after.leader === nameOf(action.to));
      case 'move':
        return replaced([nameOf(action.to)], [nameOf(action.from)]);
      case 'repair': {
        const isCounted = action.removed.length === 0 || evidence.lost <= action.removed.length;
        return isCounted && replaced(action.added.map(nameOf), action.removed.map(nameOf));
      }
      case 'split': {
        // The status may be older than the decision, so a tenth more is also accepted.
        const sizes = ofCell.map(({ bytes }) => bytes).filter((bytes) => bytes !== undefined);
        const isSeen = action.for === 'load' || evidence.bytes <= 1.1 * Math.max(...sizes);
        return isSeen && some((before, after) => before.from === after.from && before.to !== after.to);
      }
      case 'merge':
        return samples.some(
          ({ cells }, i) =>
            cells.has(action.cell) && samples.slice(i + 1).some((after) => !after.cells.has(action.cell)),
        );
      case 'copies':
        return samples.some(({ alive }) => alive === evidence.peers);
      default:
        return true;
    }
  }
}
