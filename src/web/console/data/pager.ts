import { h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import { button } from '../parts/layout.ts';

/** Returns the cursor of the current page, and a function that renders the buttons for the cursor of the next one. */
export function usePager(): readonly [cursor: string | undefined, buttons: (next: string | undefined) => JSX.Element] {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const buttons = (next: string | undefined): JSX.Element =>
    h(
      'div',
      { class: 'bar pager' },
      cursors.length > 0 && button('Previous', () => setCursors(cursors.slice(0, -1))),
      next !== undefined && button('Next', () => setCursors([...cursors, next])),
    );
  return [cursors.at(-1), buttons];
}
