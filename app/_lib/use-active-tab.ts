import { type RefObject, useEffect, useRef } from 'react';

/** Tabs overflow on phones. Returns a ref for their container, which centres the active tab. */
export function useActiveTab(href: string): RefObject<HTMLElement | null> {
  const container = useRef<HTMLElement>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the active tab changes with `href`
  useEffect(() => {
    const tabs = container.current;
    const active = tabs?.querySelector('[aria-current]');
    if (!tabs || !active) return;
    const centreOf = ({ left, width }: DOMRect): number => left + width / 2;
    // Unlike `scrollIntoView`, this never scrolls the page.
    tabs.scrollLeft +=
      centreOf(active.getBoundingClientRect()) - centreOf(tabs.getBoundingClientRect());
  }, [href]);
  return container;
}
