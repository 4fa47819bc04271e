/** A prefix of one of the texts. */
interface Node {
  readonly length: number;
  readonly next: Map<number, Node>;
  /** The longest shorter prefix with which this one ends; missing for the empty prefix. */
  fallback?: Node;
  /** The length of the longest text with which this prefix ends; 0 if there is none. */
  foundLength: number;
}

/** Finds many texts in a stream of bytes, in a time that does not depend on their number (Aho-Corasick). */
export class TextFinder {
  readonly #root: Node = { length: 0, next: new Map(), foundLength: 0 };
  #node = this.#root;

  constructor(texts: readonly string[]) {
    for (const text of texts) this.#add(Buffer.from(text));

    // The queue grows while it is read, so shorter prefixes come first.
    const queue = [this.#root];
    for (const node of queue)
      for (const [byte, child] of node.next) {
        child.fallback = this.#after(node.fallback, byte);
        child.foundLength ||= child.fallback.foundLength;
        queue.push(child);
      }
  }

  /** The number of the last bytes that may be the beginning of a text. */
  get openLength(): number {
    return this.#node.length;
  }

  /** Returns the length of the longest text that ends with this byte; 0 if there is none. */
  read(byte: number): number {
    this.#node = this.#after(this.#node, byte);

    return this.#node.foundLength;
  }

  #add(text: Buffer): void {
    let node = this.#root;

    for (const byte of text) {
      const child = node.next.get(byte) ?? { length: node.length + 1, next: new Map(), foundLength: 0 };
      node.next.set(byte, child);
      node = child;
    }

    node.foundLength = text.length;
  }

  #after(start: Node | undefined, byte: number): Node {
    let node = start;
    while (node !== undefined && !node.next.has(byte)) node = node.fallback;

    return node?.next.get(byte) ?? this.#root;
  }
}
