'use client';
import { type ReactElement, type ReactNode, useState } from 'react';
import { Disclosure } from './disclosure';

interface LazyDisclosureProps {
  readonly summary: string;
  readonly note?: string | undefined;
  readonly open?: boolean;
  readonly children: ReactNode;
}

/** A folded part of a page. Its content is rendered, and makes its requests, only once opened. */
export function LazyDisclosure({
  open = false,
  children,
  ...title
}: LazyDisclosureProps): ReactElement {
  const [wasToggled, setToggled] = useState(false);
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
