import { h, type JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

const endMarginPixels = 20;

interface OutputProps {
  readonly label: string;
  readonly text: string;
  /** It fills most of the window. */
  readonly isTall?: boolean;
}

/** Text that grows. It scrolls with new lines while its end is in view. */
export function OutputBox({ label, text, isTall }: OutputProps): JSX.Element {
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);

  useLayoutEffect(() => {
    if (isAtEnd.current) box.current!.scrollTop = box.current!.scrollHeight;
  }, [text]);

  const onScroll = (): void => {
    const { scrollTop, scrollHeight, clientHeight } = box.current!;
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < endMarginPixels;
  };

  const attributes = { class: isTall ? 'log' : 'output', tabIndex: 0, role: 'group', 'aria-label': label } as const;
  return h('pre', { ...attributes, ref: box, onScroll }, text);
}
