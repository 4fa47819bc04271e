import { h, type JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Finding } from '../../../management/httpApi/index.ts';
import { button } from './layout.ts';
import { Shared, useShared } from './shared.ts';

const successShownMs = 8_000;

interface Message extends Finding {
  /** The action waits for its turn, and this gives it up. */
  onStop?(): void;
}

/** The progress or the outcome of the last action. */
export const notice = new Shared<Message | undefined>(undefined);

/** Shows the outcome of an action. A failure stays until it is closed. */
export function Notice(): JSX.Element {
  const current = useShared(notice);
  useEffect(() => {
    const timer = current?.severity === 'good' ? setTimeout(() => notice.set(undefined), successShownMs) : undefined;
    return () => clearTimeout(timer);
  }, [current]);
  return h(
    'div',
    { id: 'notice', role: 'status' },
    current &&
      h(
        'div',
        { 'data-state': current.severity },
        h('p', {}, current.text),
        current.onStop ? button('Stop waiting', current.onStop) : button('Close', () => notice.set(undefined)),
      ),
  );
}
