'use client';
import { type ReactNode, useLayoutEffect, useRef } from 'react';

interface TipProps {
  /** The tooltip appears below this element, or above it near the bottom of the viewport. */
  readonly anchor: HTMLElement;
  /** For the anchor's `aria-describedby`. If omitted, the tooltip is visual only. */
  readonly id?: string;
  readonly children: ReactNode;
}

const MARGIN_PX = 8;

/** A non-interactive tooltip above all other content. */
export function Tip({ anchor, id, children }: TipProps) {
  const tip = useRef<HTMLDivElement>(null);

  useLayoutEffect(() => {
    const { current } = tip;
    if (current === null) return;
    current.showPopover();
    const place = () => placeAt(current, anchor.getBoundingClientRect());
    place();
    const resized = new ResizeObserver(place);
    resized.observe(current);
    return () => resized.disconnect();
  }, [anchor]);

  return (
    <div
      ref={tip}
      id={id}
      popover="manual"
      role={id === undefined ? undefined : 'tooltip'}
      aria-hidden={id === undefined}
      className="pointer-events-none fixed m-0 w-64 rounded-lg bg-raised p-3 text-ink shadow-raised"
    >
      {children}
    </div>
  );
}

function placeAt(tip: HTMLElement, about: DOMRect): void {
  const { width, height } = tip.getBoundingClientRect();
  const left = Math.min(about.left, innerWidth - width - MARGIN_PX);
  const fitsBelow = about.bottom + MARGIN_PX + height < innerHeight;
  const top = fitsBelow ? about.bottom + MARGIN_PX : about.top - MARGIN_PX - height;
  tip.style.left = `${Math.max(MARGIN_PX, left)}px`;
  tip.style.top = `${top}px`;
}
