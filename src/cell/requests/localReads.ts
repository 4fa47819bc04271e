import type { Answer, Get } from '../../command/index.ts';

/** Answers a `get` if this peer leads the cell and may answer at once. */
type Find = (cell: string, command: Get) => Answer | undefined;

/**
 * Connects the router of a peer with the cells that the same peer leads. Reading a key there is a function call instead
 * of two messages. If it returns nothing, the read is sent as a message.
 */
export class LocalReads {
  #find: Find | undefined;

  /** Sets the function that answers for the cells of this peer; without an argument, removes it. */
  serve(find?: Find): void {
    this.#find = find;
  }

  find(cell: string, command: Get): Answer | undefined {
    return this.#find?.(cell, command);
  }
}
