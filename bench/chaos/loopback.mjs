/** The fallback without namespaces: every peer has its own loopback address, and no link can be cut. */
export class Loopback {
  #net;

  constructor(_count, { nets }) {
    this.#net = nets[0].replace(/^\d+/, '127');
  }

  command(_i, program, words) {
    return [program, words];
  }

  peerAddress(i) {
    return `${this.#net}.${i}`;
  }

  controlAddress(i) {
    return `${this.#net}.${i}`;
  }

  heal() {}

  remove() {}
}
