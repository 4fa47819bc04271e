import { allocate, charge, checkLength, flattened } from '../runtime/run.ts';

/** Pieces are joined in batches, so that no long rope remains to be flattened in one go. */
const batchPieces = 1024;

/** Builds a string from pieces, and charges for each piece before it is added. */
export class TextBuilder {
  length = 0;
  private done = '';
  private readonly pieces: string[] = [];

  add(piece: string): void {
    checkLength((this.length += piece.length));
    allocate(piece.length);
    charge(16);
    if (this.pieces.push(piece) < batchPieces) return;
    this.done += this.pieces.join('');
    this.pieces.length = 0;
  }

  addByte(byte: number): void {
    this.add(String.fromCharCode(byte));
  }

  text(): string {
    allocate(16);
    return flattened(this.done + this.pieces.join(''));
  }
}
