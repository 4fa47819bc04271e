/** The messages between a browser and the server, as JSON over a WebSocket. */
import { z } from 'zod';
import { boardSize, pointsMax, textLengthMax } from './browser/limits.ts';

const id = z.string().regex(/^[0-9a-z]{1,32}$/);
const coordinate = z
  .int()
  .min(-boardSize)
  .max(2 * boardSize);
const position = z.object({ x: coordinate, y: coordinate });
export type Position = z.infer<typeof position>;

/** `points` are relative to `at`. A rectangle and an ellipse have one: the opposite corner. Higher ids lie on top. */
const shape = z.object({
  id,
  type: z.enum(['pen', 'rectangle', 'ellipse', 'text']),
  color: z.string().regex(/^#[0-9a-f]{6}$/),
  at: position,
  points: z.array(position).max(pointsMax),
  text: z.string().max(textLengthMax),
});
export type Shape = z.infer<typeof shape>;

/** An edit is answered by `done` with its `number`. Repeating it does no harm, so a browser does that after a failure. */
const edit = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('add'), number: z.int(), shape }),
  z.object({ kind: z.literal('remove'), number: z.int(), id }),
  z.object({ kind: z.literal('drop'), number: z.int(), id, at: position }),
]);
export type Edit = z.infer<typeof edit>;

/** A drag is `grab`, any number of `drag`, and `drop`. */
export const request = z.union([
  edit,
  z.object({ kind: z.literal('grab'), id, name: z.string().min(1).max(32) }),
  z.object({ kind: z.literal('drag'), at: position }),
]);
export type Request = z.infer<typeof request>;

/** The holder of a shape's lock, and where the shape is until it is dropped. */
export interface Hold {
  readonly by: string;
  readonly at?: Position;
}

export type Update =
  | { readonly kind: 'board'; readonly shapes: readonly Shape[]; readonly holds: readonly [string, Hold][] }
  | { readonly kind: 'shape'; readonly shape: Shape }
  | { readonly kind: 'removed' | 'released'; readonly id: string }
  | { readonly kind: 'held'; readonly id: string; readonly hold: Hold }
  /** The edit is stored, or it is refused with `error`. */
  | { readonly kind: 'done'; readonly number: number; readonly error?: string }
  /** The drag that this browser began has ended without a drop. */
  | { readonly kind: 'refused'; readonly id: string; readonly error: string }
  /** `isEditable`: whether the store can commit now. */
  | { readonly kind: 'heartbeat'; readonly isEditable: boolean };
