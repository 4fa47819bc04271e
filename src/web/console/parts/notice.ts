import { h, type JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Finding } from '../../../management/httpApi/index.ts';
import { button } from './layout.ts';
import { Shared, useShared } from './shared.ts';

const successShownMs = 8_000;

/** The outcome of the last action. */
export const notice = new Shared<Finding | undefined>(undefined);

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
        button('Close', () => notice.set(undefined)),
      ),
  );
}
