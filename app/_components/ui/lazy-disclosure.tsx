'use client';
import { type ReactElement, type ReactNode, useEffect, useState } from 'react';
import { flushSync } from 'react-dom';
import { Disclosure } from './disclosure';

interface LazyDisclosureProps {
  readonly summary: string;
  readonly note?: string | undefined;
  readonly open?: boolean;
  readonly children: ReactNode;
}

/** A folded part of a page. Its content is rendered, and makes its requests, only once opened. */
export function LazyDisclosure({
  open: startsOpen = false,
  children,
  ...title
}: LazyDisclosureProps): ReactElement {
  const [wasToggled, setToggled] = useState(false);
  const [wasPrinted, setPrinted] = useState(false);
  // A printed page must not omit what is folded.
  useEffect(() => {
    const unfold = (): void => flushSync(() => setPrinted(true));
    window.addEventListener('beforeprint', unfold);
    return () => window.removeEventListener('beforeprint', unfold);
  }, []);
  const open = startsOpen || wasPrinted;
  const content = <div className="mt-2 flex flex-col gap-4">{children}</div>;
  return (
    // The browser may have opened it before the page handled events.
    <div
      className="min-w-0"
      ref={(frame) => void (frame?.querySelector('details')?.open && setToggled(true))}
    >
      <Disclosure {...title} open={open} onToggle={() => setToggled(true)}>
        {(open || wasToggled) && content}
      </Disclosure>
    </div>
  );
}
